package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.SubscribedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests the release of a waiting document when the write of the release fails. */
class TransactionReleaseRecoveryTest {
  private final SubscribedReplica sender = new SubscribedReplica(1);
  private final SubscribedReplica device = new SubscribedReplica(2);

  TransactionReleaseRecoveryTest() {
    sender.commitTransaction("a", "b");
    device.receive(sender, "a");
  }

  @Test
  void release_failedWriteReachedTheStore_isPublishedOnceAfterRecovery() {
    failRelease(device::failAfterWriting);
    assertThat(device.changes).isEmpty();

    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.RELEASED);
    assertThat(device.changesOf("a").get(0).after().toValue())
        .isEqualTo(sender.changesOf("a").get(0).after().toValue());
    assertThat(device.waitingDocuments()).isEmpty();
    device.scheduler.advance(Duration.ofDays(2));
    assertThat(device.changes).hasSize(1);
  }

  @Test
  void release_failedWriteReachedTheStore_isPublishedBeforeTheNextEdit() {
    failRelease(device::failAfterWriting);

    device.setTitle("a", "local").join();

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.RELEASED, ChangeCause.COMMITTED);
  }

  @Test
  void release_failedWriteDidNotReachTheStore_happensWhenTheLastPartArrives() {
    failReleaseWithoutWriting();

    device.receive(sender, "b");

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.RELEASED);
    assertThat(device.waitingDocuments()).isEmpty();
  }

  @Test
  void release_failedWriteDidNotReachTheStore_happensWhenTheWaitExpires() {
    failReleaseWithoutWriting();

    device.scheduler.advance(Duration.ofDays(2));

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.RELEASED);
    assertThat(device.waitingDocuments()).isEmpty();
  }

  private void failReleaseWithoutWriting() {
    failRelease(device::failBeforeWriting);
    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);
    assertThat(device.changes).isEmpty();
    assertThat(device.waitingDocuments()).containsExactly(SubscribedReplica.id("a"));
  }

  /** Lets the wait expire, and asserts that the write of the release has failed. */
  private void failRelease(Consumer<Predicate<Batch>> injectFailure) {
    List<Batch> failed = new ArrayList<>();
    injectFailure.accept(
        batch -> SubscribedReplica.changesWaitingDocuments(batch) && failed.add(batch));
    device.scheduler.advance(Duration.ofDays(1));
    assertThat(failed).hasSize(1);
    assertThat(device.changes).isEmpty();
  }
}
