package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Scheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests, with real threads, that an interrupt ends the wait of a sign-out but not the sign-out. */
class PrecedingSyncInterruptTest {
  private static final Duration TIMEOUT = Duration.ofHours(7);

  private final InMemNetwork network = InMemNetwork.create();

  /** Interrupts the caller when a sync starts, and then runs no timer that could end the sync. */
  private static final class InterruptingScheduler implements Scheduler {
    private final Scheduler inner = Scheduler.onOwnThread("engine", Throwable::printStackTrace);
    private final Thread caller = Thread.currentThread();
    private volatile boolean hasInterrupted;

    @Override
    public void run(Runnable task) {
      inner.run(task);
    }

    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      if (delay.equals(TIMEOUT)) {
        hasInterrupted = true;
        caller.interrupt();
      }
      return hasInterrupted && !delay.isZero() ? () -> {} : inner.runAfter(delay, task);
    }
  }

  @Test
  @Timeout(60)
  void signOut_interruptedDuringTheWait_signsOutAndKeepsTheInterrupt() {
    try (Pleach bob = Pleach.open(options().scheduler(new InterruptingScheduler()).build())) {
      Database joined;
      try (Pleach alice = Pleach.open(options().build())) {
        Database garden = ApiBridge.createPrivateDatabase(alice, "Alice");
        garden.createCollection("plans");
        joined = bob.join(garden.members().invite(InviteTerms.of(Role.WRITE)));
        joined.awaitCollection("plans", Duration.ofMinutes(1));
      }

      RevocationResult result = joined.members().signOutAfterSync(TIMEOUT);

      assertThat(Thread.interrupted()).isTrue();
      assertThat(result.wasSynced()).isFalse();
      assertThat(joined.members().self()).isEmpty();
    }
  }

  private PleachOptions.Builder options() {
    InMemKeyStore keys = InMemKeyStore.create();
    return PleachOptions.builder(InMemStore.create(), keys)
        .transport(network.transport(keys.peerKey()));
  }
}
