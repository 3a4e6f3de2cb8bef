package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the default scheduler and the other ports that {@link ReplicaPorts#of} creates. */
@Timeout(60)
class ReplicaPortsTest {
  private final KeyStore keys = InMemKeyStore.create();

  private final Scheduler scheduler = ReplicaPorts.of(InMemStore.create(), keys).scheduler();

  @Test
  void scheduler_taskThrows_runsLaterTasksInOrderOnDaemonThread() throws Exception {
    List<Integer> order = new ArrayList<>();
    CompletableFuture<Boolean> last = new CompletableFuture<>();
    scheduler.run(
        () -> {
          throw new IllegalStateException("injected failure");
        });
    IntStream.range(0, 1_000).forEach(i -> scheduler.run(() -> order.add(i)));
    scheduler.run(() -> last.complete(Thread.currentThread().isDaemon()));
    assertThat(last.get(30, TimeUnit.SECONDS)).isTrue();
    assertThat(order).isEqualTo(IntStream.range(0, 1_000).boxed().toList());
  }

  @Test
  void scheduler_delayedTask_runsUnlessCancelled() throws Exception {
    List<String> ran = new ArrayList<>();
    CompletableFuture<List<String>> last = new CompletableFuture<>();
    scheduler.run( // No other task can run before the cancellation.
        () -> {
          scheduler.runAfter(Duration.ZERO, () -> ran.add("cancelled")).cancel();
          scheduler.runAfter(Duration.ofMillis(1), () -> ran.add("later"));
          scheduler.runAfter(Duration.ofMillis(2), () -> last.complete(ran));
        });
    assertThat(last.get(30, TimeUnit.SECONDS)).containsExactly("later");
  }

  @Test
  void of_twoReplicas_connect() throws Exception {
    InMemNetwork network = InMemNetwork.create();
    KeyStore otherKeys = InMemKeyStore.create();
    try (Replica one = open(network, keys);
        Replica other = open(network, otherKeys)) {
      PeerId found =
          one.connect(other.listenAddresses().get(0))
              .toCompletableFuture()
              .get(30, TimeUnit.SECONDS);
      assertThat(found).isEqualTo(other.peerId());
    }
  }

  private static Replica open(InMemNetwork network, KeyStore keys) {
    return Replica.open(
        ReplicaPorts.of(InMemStore.create(), keys, network.transport(keys.peerKey())),
        ReplicaOptions.defaults());
  }
}
