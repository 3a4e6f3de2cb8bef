package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that replicas whose stores contain different parts of one history converge without waiting
 * for a timeout.
 */
public class PartialHistorySyncTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  /** The time limit for convergence. It is below one second, so no exchange can be retried. */
  private static final int CONVERGENCE_MILLIS = 500;

  /**
   * The first seed of the randomized test. The default range includes seed 933, which once exceeded
   * the time limit.
   */
  private static final int FIRST_SEED = Integer.getInteger("pleach.meet.from", 850);

  private static final int SEED_COUNT = Integer.getInteger("pleach.meet.count", 150);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final List<Replica> replicas = new ArrayList<>();

  private Replica open(Store store) {
    Random random = new Random(replicas.size());
    KeyStore keys = InMemKeyStore.create(random::nextBytes);
    PeerId id = new PeerId(keys.peerKey().publicKey());
    Replica replica =
        Replica.open(
            scheduler.ports(store, keys, random, network.transport(id)), ReplicaOptions.defaults());
    scheduler.await(replica.join(SCOPE));
    replicas.add(replica);
    return replica;
  }

  private void connect(Replica from, Replica to) {
    scheduler.await(from.addReplicator(to.listenAddresses().get(0)));
  }

  private boolean areEqual() {
    return replicas.stream().map(one -> scheduler.await(one.roots())).distinct().count() == 1;
  }

  private void assertConvergesPromptly(String description) {
    int millis = 0;
    while (!areEqual() && millis < CONVERGENCE_MILLIS) {
      scheduler.advance(Duration.ofMillis(50));
      millis += 50;
    }
    assertThat(areEqual()).as("equal after %d ms, %s", millis, description).isTrue();
  }

  private void assertNoOffenders() {
    assertThat(replicas).allMatch(one -> scheduler.await(one.status()).offenders().isEmpty());
  }

  private static Store storeWith(List<SignedBlock> blocks) {
    ReceiverFixture side = new ReceiverFixture();
    side.deliver(blocks);
    return side.store;
  }

  private static SignedBlock unsigned(SignedBlock signed) {
    return new SignedBlock(signed.block(), Optional.empty());
  }

  private static SignedBlock firstBlock(int author, byte... payload) {
    Block block =
        Block.append(
            Histories.author(author), ReceiverFixture.DOC, Optional.empty(), List.of(), 0, payload);
    return SignedBlock.sign(block, Histories.key(author));
  }

  // Documents whose author has forked its chain

  @Test
  void fork_peerReceivedBothBranchesTogether_sendsMissingBranch() {
    SignedBlock one = firstBlock(1, (byte) 0, (byte) 0);
    ReceiverFixture both = new ReceiverFixture();
    both.deliver(one, firstBlock(1, (byte) 0, (byte) 1, (byte) 0));
    assertThat(both.isForked(1)).isTrue();
    connect(open(both.store), open(storeWith(List.of(one))));
    assertConvergesPromptly("one side lacks a branch");
    assertNoOffenders();
  }

  @Test
  void fork_peerReceivedBranchesSeparately_sendsMissingBranch() {
    SignedBlock one = firstBlock(1, (byte) 0, (byte) 0);
    ReceiverFixture both = new ReceiverFixture();
    both.deliver(one);
    both.deliver(firstBlock(1, (byte) 0, (byte) 1, (byte) 0));
    assertThat(both.isForked(1)).isTrue();
    connect(open(both.store), open(storeWith(List.of(one))));
    assertConvergesPromptly("one side lacks a branch");
    assertNoOffenders();
  }

  @Test
  void fork_manyAuthors_sendsAllBranchesPromptly() {
    List<SignedBlock> one = new ArrayList<>();
    List<SignedBlock> both = new ArrayList<>();
    SignedBlock honest = new Histories(Histories.NAME).next(1);
    one.add(honest);
    both.add(honest);
    for (int author = 1_000; author < 1_200; author++) {
      one.add(firstBlock(author, (byte) 0, (byte) 0));
      both.add(one.get(one.size() - 1));
      both.add(firstBlock(author, (byte) 0, (byte) 1, (byte) 0));
    }
    Replica withBothBranches = open(storeWith(both));
    connect(open(storeWith(one)), withBothBranches);
    assertConvergesPromptly("200 authors forked");
    assertNoOffenders();
  }

  // Signed descendant blocks that wait for their parents

  /**
   * Each side has an unsigned block and buffers the signed descendant that authenticates the block.
   * Only the other side has the descendant's parent.
   */
  @Test
  void signedDescendants_acceptedOnOneSideOnly_areDetectedAsDifference() {
    Histories history = new Histories(Histories.NAME);
    SignedBlock ofAlice = history.next(1);
    SignedBlock ofBob = history.next(2);
    SignedBlock three = history.next(3);
    SignedBlock threeOnBobs = history.next(3, ofBob);
    SignedBlock four = history.next(4);
    SignedBlock fourOnAlices = history.next(4, ofAlice);
    connect(
        open(storeWith(List.of(ofAlice, unsigned(three), threeOnBobs))),
        open(storeWith(List.of(ofBob, unsigned(four), fourOnAlices))));
    assertConvergesPromptly("buffered signed descendants on both sides");
  }

  @Test
  void invalidSignedDescendant_forwardedByTwoPeers_penalizesNeither() {
    SignedBlock low = new Histories(Histories.NAME).next(1);
    List<SignedBlock> invalidChain =
        List.of(unsigned(low), wrongHeight(1, Optional.of(low), List.of()));
    Replica newReplica = open(new ReceiverFixture().store);
    List<Replica> others = List.of(open(storeWith(invalidChain)), open(storeWith(invalidChain)));
    // Connects to both peers concurrently.
    others.forEach(one -> newReplica.addReplicator(one.listenAddresses().get(0)));
    assertConvergesPromptly("a signed descendant with a wrong height");
    assertNoOffenders();
  }

  /** Returns a block that claims height 9, regardless of the heights of its ancestors. */
  public static SignedBlock wrongHeight(
      int author, Optional<SignedBlock> back, List<SignedBlock> parents) {
    Block block =
        Block.of(
            new BlockFields(
                Histories.author(author),
                back.map(one -> one.block().cid()),
                List.of(),
                ReceiverFixture.DOC,
                9,
                1,
                0,
                new byte[] {0, 0},
                parents.stream().map(one -> one.block().cid()).toList(),
                back.isPresent() ? 2 : 1,
                0));
    return SignedBlock.sign(block, Histories.key(author));
  }

  // Random parts of random histories

  @Test
  @Tag("long")
  void randomPartsOfForkedHistories_convergePromptly() {
    for (int seed = FIRST_SEED; seed < FIRST_SEED + SEED_COUNT; seed++) {
      Random random = new Random(seed);
      List<SignedBlock> all = ForkedHistories.generate(random, 5 + random.nextInt(60));
      PartialHistorySyncTest fixture = new PartialHistorySyncTest();
      fixture.open(storeWith(randomPart(random, all)));
      for (int i = 1; i <= 1 + seed % 2; i++) {
        fixture.connect(
            fixture.open(storeWith(randomPart(random, all))), fixture.replicas.get(i - 1));
      }
      fixture.assertConvergesPromptly("-Dpleach.meet.count=1 -Dpleach.meet.from=" + seed);
      fixture.assertNoOffenders();
    }
  }

  private static List<SignedBlock> randomPart(Random random, List<SignedBlock> all) {
    Set<Cid> included = new TreeSet<>();
    for (int headCount = 1 + random.nextInt(4); headCount > 0; headCount--) {
      ForkedHistories.closure(all, all.get(random.nextInt(all.size())))
          .forEach(signed -> included.add(signed.block().cid()));
    }
    return all.stream().filter(signed -> included.contains(signed.block().cid())).toList();
  }
}
