package dev.pleach.replica.internal.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.SubscribedReplica;
import java.time.Duration;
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
    device.failAfterWriting(SubscribedReplica::changesWaitingDocuments);
    device.scheduler.advance(Duration.ofDays(1));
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
    device.failAfterWriting(SubscribedReplica::changesWaitingDocuments);
    device.scheduler.advance(Duration.ofDays(1));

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
    device.failBeforeWriting(SubscribedReplica::changesWaitingDocuments);
    device.scheduler.advance(Duration.ofDays(1));
    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);
    assertThat(device.changes).isEmpty();
    assertThat(device.waitingDocuments()).containsExactly(SubscribedReplica.id("a"));
  }
}
