package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.StoredMarks;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cause that subscribers receive with each kind of change. */
@Tag("long")
class ChangeCauseTest {
  private final SubscribedReplica sender = new SubscribedReplica(1);
  private final SubscribedReplica device = new SubscribedReplica(2);

  @Test
  void subscriber_localEdit_receivesCommitted() {
    device.setTitle("a", "one").join();

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.COMMITTED);
    assertThat(device.changesOf("a").get(0).isLocal()).isTrue();
  }

  @Test
  void subscriber_blocksFromPeer_receivesCommitted() {
    sender.setTitle("a", "one").join();

    device.receive(sender, "a");

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.COMMITTED);
    assertThat(device.changesOf("a").get(0).isLocal()).isFalse();
  }

  @Test
  void subscriber_lastPartOfTransactionArrives_receivesReleasedForTheWaitingDocument() {
    sender.commitTransaction("a", "b");
    device.receive(sender, "a");
    assertThat(device.changes).isEmpty();

    device.receive(sender, "b");

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.RELEASED);
    assertThat(device.causesOf("b")).containsExactly(ChangeCause.COMMITTED);
  }

  @Test
  void subscriber_waitingDocumentIsEdited_receivesOnlyCommitted() {
    sender.commitTransaction("a", "b");
    device.receive(sender, "a");

    device.setTitle("a", "local").join();

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.COMMITTED);
  }

  @Test
  void subscriber_documentIsErased_receivesErased() {
    device.setTitle("a", "one").join();

    device.await(
        device
            .replica
            .erasures()
            .erase(StandaloneReplica.ID, StandaloneReplica.SCOPE, List.of(Histories.name("a"))));

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.COMMITTED, ChangeCause.ERASED);
    DocumentChange erasure = device.changesOf("a").get(1);
    assertThat(erasure.before().exists()).isTrue();
    assertThat(erasure.after().exists()).isFalse();
    assertThat(erasure.heads().isEmpty()).isTrue();
  }

  @Test
  void subscriber_generationReplacesDocument_receivesErasedAndThenReplaced() {
    device.setTitle("a", "one").join();
    Erasures erasures = device.replica.erasures();

    device.await(
        LegacyPurgeWriter.purge(
            device.replica, StandaloneReplica.ID, StandaloneReplica.SCOPE, Histories.name("a")));

    List<DocumentChange> changes =
        device.changes.stream().filter(change -> change.cause() != ChangeCause.COMMITTED).toList();
    assertThat(changes)
        .extracting(DocumentChange::cause)
        .containsExactly(ChangeCause.ERASED, ChangeCause.REPLACED);
    assertThat(changes.get(0).document()).isEqualTo(SubscribedReplica.id("a"));
    assertThat(changes.get(1).document())
        .isEqualTo(erasures.current(Histories.name("a")).documentId());
    assertThat(changes.get(1).before().toValue()).isEqualTo(changes.get(0).before().toValue());
  }

  @Test
  void subscriber_peerSuppliesCorruptBlock_receivesRepaired() {
    sender.setTitle("a", "one").join();
    device.receive(sender, "a");
    DocumentId id = SubscribedReplica.id("a");
    device.store.corrupt(device.changesOf("a").get(0).added().get(0).cid());
    device.crash();
    device
        .replica
        .engine
        .localStore()
        .corruption()
        .reportSuspect(id, new CorruptDataException("the test has corrupted a block"));
    device.scheduler.runUntilIdle();

    device.receive(sender, "a");

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.COMMITTED, ChangeCause.REPAIRED);
    assertThat(device.store.corruptBlocks()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void subscriber_documentChangesWhileCorrupt_receivesOneChangeFromItsLastState(boolean isCached) {
    DocumentId id = SubscribedReplica.id("a");
    sender.setTitle("a", "one").join();
    device.receive(sender, "a");
    for (int i = 0; i < 20; i++) {
      sender.setTitle("a", "title " + i).join();
    }
    device.receive(sender, "a");
    DocumentSnapshot last = device.changesOf("a").get(1).after();
    device.store.corrupt(sender.storedBlocks(id).get(0).block().cid());
    if (!isCached) {
      device.crash();
    }
    device
        .replica
        .engine
        .localStore()
        .corruption()
        .reportSuspect(id, new CorruptDataException("the test has corrupted a block"));
    device.scheduler.runUntilIdle();
    device.changes.clear();

    sender.setTitle("a", "new").join();
    device.receive(Histories.name("a"), sender.storedBlocks(id).subList(21, 22));
    device.receive(sender, "a");

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.REPAIRED);
    assertThat(device.changes.get(0).before().toValue()).isEqualTo(last.toValue());
    assertThat(device.changes.get(0).after().get(Path.of("title"))).contains(Value.of("new"));
  }

  @Test
  void subscriber_failedEditReachedTheStore_receivesCommitted() {
    device.failAfterWriting(batch -> StoredMarks.changedDocuments(batch) > 0);
    assertThat(device.setTitle("a", "one")).isCompletedExceptionally();
    assertThat(device.changes).isEmpty();

    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.COMMITTED);
    assertThat(device.changesOf("a").get(0).after().exists()).isTrue();
  }
}
