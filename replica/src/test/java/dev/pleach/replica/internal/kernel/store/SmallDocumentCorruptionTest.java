package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.CorruptibleStore;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the detection and repair of an unreadable body of a small document. */
class SmallDocumentCorruptionTest {
  private final CorruptibleStore store = new CorruptibleStore(InMemStore.create());
  private final ReceiverFixture side = new ReceiverFixture(store, ReplicaOptions.defaults());
  private final Histories history = new Histories(Histories.NAME);
  private final SignedBlock root = history.next(1);
  private final SignedBlock left = history.next(1);
  private final SignedBlock right = history.next(2, root);

  @BeforeEach
  void corruptBody() {
    side.deliver(root, left, right);
    store.corrupt(root.block().cid());
    side.local.store().smallDocuments().invalidate();
    side.local.corruption().start();
  }

  @Test
  void requireAppendable_bodyIsUnreadable_throwsAndMarksTheDocument() {
    assertThatThrownBy(() -> side.local.blocks().requireAppendable(ReceiverFixture.DOC))
        .isInstanceOf(CorruptDataException.class);
    assertThat(side.local.corruption().isCorrupt(ReceiverFixture.DOC)).isTrue();
  }

  @Test
  void repair_branchesArriveSeparately_replacesTheBodyOnlyWithAllBlocks() {
    side.local.corruption().check(List.of(ReceiverFixture.DOC));
    side.deliver(root, left);
    assertThat(side.local.corruption().isCorrupt(ReceiverFixture.DOC)).isTrue();
    assertThat(RandomCommits.countRows(store.inner(), "b")).isOne();

    side.deliver(root, right);
    assertThat(side.local.corruption().isCorrupt(ReceiverFixture.DOC)).isFalse();
    assertThat(side.local.blocks().history(ReceiverFixture.DOC)).hasSize(3);
    assertThat(side.findings()).isEmpty();
  }
}
