package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the work that must follow a failed write. */
class InDoubtCommitTest {
  private final SubscribedReplica sender = new SubscribedReplica(1);
  private final SubscribedReplica device = new SubscribedReplica(2);

  @Test
  void edit_erasureIsInDoubt_isReadableAfterItsAcknowledgement() {
    DocumentName name = Histories.name("a");
    Erasures erasures = device.replica.erasures();
    device.setTitle("a", "one").join();
    device.failAfterWriting(batch -> !batch.dropped().isEmpty());
    assertThat(
            device.run(
                erasures.erase(StandaloneReplica.ID, StandaloneReplica.SCOPE, List.of(name))))
        .isNotCompleted();

    DocumentId written = device.setTitle("a", "two").join().get(0).document();
    device.scheduler.advance(Duration.ofMinutes(1));

    DocumentId current = erasures.current(name).documentId();
    assertThat(device.await(device.replica.read(current))).isPresent();
    assertThat(written).isEqualTo(current);
  }

  @Test
  void expiry_failedWriteDidNotReachTheStore_isRetried() {
    sender.commitTransaction("a", "b");
    device.receive(sender, "a");
    device.failBeforeWriting(SubscribedReplica::changesWaitingDocuments);

    device.scheduler.advance(Duration.ofDays(3));

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.RELEASED);
  }

  @Test
  void expiry_storeIsDownWhileARemovalIsInDoubt_isRetried() {
    sender.commitTransaction("a", "b");
    device.receive(sender, "a");
    device.isStoreDown = true;
    assertThat(device.run(device.replica.discard(StandaloneReplica.ID))).isCompletedExceptionally();
    device.scheduler.advance(Duration.ofMinutes(90));
    device.isStoreDown = false;

    device.scheduler.advance(Duration.ofDays(3));

    assertThat(device.waitingDocuments()).isEmpty();
  }

  @Test
  void lastPartOfTransaction_failedWriteReachedTheStore_publishesTheRelease() {
    sender.commitTransaction("a", "b");
    device.receive(sender, "a");
    device.failAfterWriting(SubscribedReplica::changesWaitingDocuments);

    device.receive(sender, "b");
    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);

    assertThat(device.waitingDocuments()).isEmpty();
    assertThat(device.causesOf("a")).containsExactly(ChangeCause.RELEASED);
  }

  @Test
  void firstPartOfTransaction_failedWriteReachedTheStore_expires() {
    sender.commitTransaction("a", "b");
    device.failAfterWriting(SubscribedReplica::changesWaitingDocuments);

    device.receive(sender, "a");
    device.scheduler.advance(Duration.ofDays(3));

    assertThat(device.waitingDocuments()).isEmpty();
  }
}
