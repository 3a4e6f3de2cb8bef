package dev.pleach.dag.sync.internal;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the example in the Javadoc of {@link PeerSession}, which this class contains verbatim. */
class PeerSessionExampleTest {
  private static final long SECONDS_MAX = 60;

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  @AfterEach
  void endThread() {
    thread.shutdownNow();
  }

  /** The application's connection to the peer. */
  private interface Transport {
    void send(byte[] frame);

    void close();
  }

  /** The application's block store. */
  private interface BlockStore {
    DeliveryResult take(Delivery delivery);
  }

  /** One end of a connection. */
  private final class End {
    private final PeerSession session;
    private final BlockStore store;
    private final Transport transport;
    private final Consumer<SessionOutput> observer;

    End(
        PeerSession session,
        BlockStore store,
        Transport transport,
        Consumer<SessionOutput> observer) {
      this.session = session;
      this.store = store;
      this.transport = transport;
      this.observer = observer;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a task that fails lets the test run out of time
    // Example: driver
    void input(LongConsumer event) {
      event.accept(System.nanoTime());
      for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
        if (next.get() instanceof SessionOutput.Send send) {
          transport.send(send.frame());
        } else if (next.get() instanceof SessionOutput.Deliver blocks) {
          thread.execute(() -> input(now -> session.stored(store.take(blocks.delivery()), now)));
        } else if (next.get() instanceof SessionOutput.WakeAt wake) {
          long delay = wake.nanos() - System.nanoTime();
          thread.schedule(() -> input(session::tick), delay, NANOSECONDS);
        } else if (next.get() instanceof SessionOutput.Close) {
          transport.close();
        } else {
          observer.accept(next.get()); // what is in sync, what the peer did wrong
        }
      }
    }
    // Example ends
  }

  private final End[] ends = new End[2];
  private final CompletableFuture<SessionOutput> inSync = new CompletableFuture<>();

  private End end(int side, TestReplica self, TestReplica peer) {
    PeerSession session =
        new PeerSession(
            SessionOptions.DEFAULT, self.peerKey(), peer.peerKey(), side == 0, self, () -> side);
    Transport toPeer =
        new Transport() {
          @Override
          public void send(byte[] frame) {
            End other = ends[1 - side];
            thread.execute(() -> other.input(now -> other.session.frame(frame, now)));
          }

          @Override
          public void close() {
            inSync.completeExceptionally(new AssertionError("closed by " + side));
          }
        };
    return new End(
        session, delivery -> self.ingest(delivery, new ArrayList<>()), toPeer, this::observe);
  }

  private void observe(SessionOutput output) {
    if (output instanceof SessionOutput.ScopeInSync) {
      inSync.complete(output);
    }
  }

  @Test
  void twoSessions_drivenAsInTheExample_agree() throws Exception {
    TestReplica alice = new TestReplica(TestReplica.keyOf("alice"));
    TestReplica bob = new TestReplica(TestReplica.keyOf("bob"));
    TestScope atAlice = alice.join("tasks");
    TestScope atBob = bob.join("tasks");
    alice.write(atAlice, atAlice.name("hers"), 20);
    bob.write(atBob, atBob.name("his"), 20);
    ends[0] = end(0, alice, bob);
    ends[1] = end(1, bob, alice);
    for (End end : ends) {
      thread.execute(() -> end.input(end.session::start));
    }

    SessionOutput output = inSync.get(SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(output).isEqualTo(new SessionOutput.ScopeInSync(atAlice.id()));
    assertThat(thread.submit(atAlice::digest).get()).isEqualTo(thread.submit(atBob::digest).get());
    assertThat(thread.submit(atAlice::documentCount).get()).isEqualTo(2);
  }
}
