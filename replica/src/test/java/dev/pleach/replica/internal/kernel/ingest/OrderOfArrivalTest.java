package dev.pleach.replica.internal.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ForkedHistories;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that replicas converge regardless of how blocks arrive. Blocks arrive in any order, from
 * several peers, repeatedly, and partly without signatures, while peers disconnect, engines restart
 * and memory is short. In the end, all replicas that were offered every block are equal.
 */
@Tag("long")
class OrderOfArrivalTest {
  private static final int SEEDS = 40;

  private static ReplicaOptions smallLimits(Random random) {
    Duration second = Duration.ofSeconds(1);
    long bytes = 600L + random.nextInt(3_000);
    return new ReplicaOptions(
        16, 1 << 20, 2 * bytes, bytes, 3 + random.nextInt(20), 100, 1, 1, second, second);
  }

  private static PeerId peer(Random random) {
    return new PeerId(Histories.key(900 + random.nextInt(3)).publicKey());
  }

  private static SignedBlock maybeUnsigned(Random random, SignedBlock signed) {
    return random.nextInt(3) == 0 ? new SignedBlock(signed.block(), Optional.empty()) : signed;
  }

  private static ReceiverFixture deliverWithFaults(Random random, List<SignedBlock> all) {
    ReplicaOptions options = smallLimits(random);
    ReceiverFixture fixture = new ReceiverFixture(InMemStore.create(), options);
    List<SignedBlock> order = new ArrayList<>(all);
    order.addAll(all.subList(0, all.size() / 2));
    Collections.shuffle(order, random);
    for (List<SignedBlock> pack : ForkedHistories.packs(random, order)) {
      List<SignedBlock> sent = pack.stream().map(one -> maybeUnsigned(random, one)).toList();
      Delivery.Origin origin =
          random.nextBoolean() ? Delivery.Origin.EXCHANGE : Delivery.Origin.PUSH;
      fixture.deliver(sent, peer(random), origin);
      if (random.nextInt(8) == 0) {
        fixture.receiver.removePeer(peer(random));
      }
      if (random.nextInt(20) == 0) {
        fixture = new ReceiverFixture(fixture.store, options);
      }
      assertThat(fixture.findings()).isEmpty();
    }
    return fixture;
  }

  /** Delivers the blocks again, ancestors first, as an exchange does for missing blocks. */
  private static void deliverAll(Random random, ReceiverFixture fixture, List<SignedBlock> all) {
    for (List<SignedBlock> pack : ForkedHistories.packs(random, all)) {
      fixture.deliver(pack, ReceiverFixture.PEER);
    }
  }

  @Test
  void deliver_anyOrder_convergesToSameState() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<SignedBlock> all = ForkedHistories.generate(random, 5 + random.nextInt(40));
      Set<Cid> expected = ForkedHistories.cids(all);
      ReceiverFixture one = deliverWithFaults(random, all);
      ReceiverFixture other = deliverWithFaults(random, all);
      for (ReceiverFixture fixture : List.of(one, other)) {
        deliverAll(random, fixture, ForkedHistories.shuffled(random, all));
        deliverAll(random, fixture, ForkedHistories.shuffled(random, all));
        assertThat(fixture.acceptedCids()).as("seed %d", seed).isEqualTo(expected);
        assertThat(fixture.findings()).as("seed %d", seed).isEmpty();
      }
      assertThat(one.heads()).as("seed %d", seed).isEqualTo(other.heads());
      assertThat(one.forks.all()).isEqualTo(other.forks.all());
    }
  }
}
