package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import dev.pleach.dag.sync.internal.exchange.DocumentExchange;
import dev.pleach.dag.sync.internal.exchange.ExchangeEffect;
import dev.pleach.dag.sync.internal.exchange.ExchangeSetup;
import dev.pleach.dag.sync.internal.exchange.LocalDocument;
import dev.pleach.dag.sync.internal.exchange.NeedHandler;
import dev.pleach.dag.sync.internal.exchange.TipListBuffer;
import dev.pleach.dag.sync.internal.exchange.TipSketchEstimator;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the sync of an author whose forked chains have more blocks than a list can contain. */
@Tag("long")
@Tag("extended")
class ForkSketchTest {
  private static final SigningKey FORKER = TestReplica.keyOf("forker");
  private static final int CHAIN_LENGTH = 2_400;

  private final SyncSimulation simulation = new SyncSimulation(1);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");
  private final DocumentName doc = atAlice.name("doc");

  /** Creates two chains on one root block. Each side lacks the end of one chain. */
  private void fork(int lackedByBob, int lackedByAlice) {
    SignedBlock root = alice.writeOn(atAlice, doc, FORKER, Optional.empty(), List.of(), 1);
    bob.store(atBob, doc, root);
    List<SignedBlock> one = chain(root, 1);
    List<SignedBlock> other = chain(root, 2);
    store(one, one.size(), one.size() - lackedByBob);
    store(other, other.size() - lackedByAlice, other.size());
  }

  private static List<SignedBlock> chain(SignedBlock root, int variant) {
    List<SignedBlock> chain = new ArrayList<>();
    Optional<Block> back = Optional.of(root.block());
    for (int i = 0; i < CHAIN_LENGTH; i++) {
      AuthorId author = root.block().author();
      byte[] payload = {(byte) variant};
      Block block = Block.append(author, root.block().document(), back, List.of(), 1, payload);
      chain.add(SignedBlock.sign(block, FORKER));
      back = Optional.of(block);
    }
    return chain;
  }

  private void store(List<SignedBlock> chain, int alices, int bobs) {
    chain.subList(0, alices).forEach(signed -> alice.store(atAlice, doc, signed));
    chain.subList(0, bobs).forEach(signed -> bob.store(atBob, doc, signed));
  }

  private void sync() {
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(60 * SyncSimulation.SECOND);
    assertThat(atBob.document(doc).cids()).isEqualTo(atAlice.document(doc).cids());
    assertThat(simulation.faults).isEmpty();
  }

  private List<Message.Forked> advertisedForks() {
    return simulation.log.stream()
        .map(SyncSimulation.Sent::message)
        .filter(Message.Need.class::isInstance)
        .flatMap(need -> ((Message.Need) need).forked().stream())
        .toList();
  }

  @Test
  void sync_fewBlocksMissing_usesOneSketchAndSendsEachOnce() {
    fork(20, 30);
    sync();
    assertThat(advertisedForks()).singleElement().matches(one -> one.sketch().isPresent());
    assertThat(simulation.duplicates()).isZero();
    assertThat(simulation.bytesOf(22)).isLessThan(10_000);
  }

  @Test
  void sync_manyBlocksMissing_usesLargerSketchAndSendsEachOnce() {
    fork(300, 300);
    sync();
    assertThat(advertisedForks()).hasSizeBetween(2, 3).allMatch(one -> one.sketch().isPresent());
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void sync_mostBlocksMissing_fallsBackToList() {
    fork(CHAIN_LENGTH, CHAIN_LENGTH);
    sync();
    assertThat(advertisedForks()).anyMatch(one -> one.sketch().isEmpty());
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void sync_withMessageLoss_converges() {
    simulation.loss = 0.1;
    simulation.reordering = 0.2;
    fork(20, 300);
    simulation.connect("alice", "bob");
    simulation.run(120 * SyncSimulation.SECOND);
    assertThat(atBob.document(doc).cids()).isEqualTo(atAlice.document(doc).cids());
  }

  // ---- peers that send invalid sketches

  @Test
  void need_malformedSketch_isAnsweredWithSampleUpToLimit() {
    fork(10, 10);
    DocumentExchange exchange = exchange(new TipSketchEstimator());
    exchange.open(1);
    exchange.onMessage(delta(1), 2);
    Message.Forked garbage =
        new Message.Forked(
            author8(),
            PackedItems.none(PackedItems.ENTRY_BYTES),
            Optional.of(new OpenBody.Sketched(new Sum128(1, 2), 5_000, new byte[] {1, 2})));
    Message.Need need =
        new Message.Need(
            1,
            PackedItems.none(PackedItems.DIGEST_BYTES),
            PackedItems.none(PackedItems.TIP_BYTES),
            List.of(garbage));
    List<Long> answers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      answers.addAll(forms(exchange.onMessage(need, 3)));
    }
    assertThat(answers).hasSize(NeedHandler.COMPARISONS_MAX).containsOnly(0L);
  }

  private DocumentExchange exchange(TipSketchEstimator estimator) {
    return new DocumentExchange(
        new ExchangeSetup(
            new LocalDocument(
                doc.documentId(), () -> Optional.of(atAlice.document(doc)), () -> false),
            true,
            SessionOptions.DEFAULT,
            () -> 1,
            new ExchangeTimers(() -> 1, () -> 1),
            new TipListBuffer.TipQuota(),
            () -> 1,
            estimator));
  }

  private static long author8() {
    return AuthorId.of(FORKER.publicKey()).prefix64();
  }

  private static Message.DocDelta delta(long xid) {
    return new Message.DocDelta(
        xid,
        MessageSamples.heads(1),
        1,
        PackedItems.none(PackedItems.TIP_BYTES),
        MessageSamples.names(author8()),
        true,
        false);
  }

  private static List<Long> forms(List<ExchangeEffect> effects) {
    List<Long> forms = new ArrayList<>();
    for (ExchangeEffect effect : effects) {
      if (effect instanceof ExchangeEffect.SendLater later) {
        Optional<Message> next = later.maker().get();
        while (next.isPresent()) {
          ((Message.Need) next.get())
              .forked()
              .forEach(one -> forms.add(one.sketch().isPresent() ? 1L : 0L));
          next = later.maker().get();
        }
      }
    }
    return forms;
  }
}
