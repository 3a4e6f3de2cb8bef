package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.Batch;
import dev.pleach.port.Store;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.Erasures;
import dev.pleach.replica.Histories;
import dev.pleach.replica.PackageAccess;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.SubscribedReplica;
import dev.pleach.replica.View;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the work that must follow a failed write. */
class InDoubtCommitTest {
  private final SubscribedReplica sender = new SubscribedReplica(1);
  private final SubscribedReplica device = new SubscribedReplica(2);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void update_failedWriteReachedTheStore_isPublishedLikeAnyCommit(boolean isLocal) {
    sender.setTitle("a", "one").join();
    device.receive(sender, "a");
    device.failAfterWriting(batch -> StoredMarks.changedDocuments(batch) > 0);

    if (isLocal) {
      assertThat(device.setTitle("a", "two")).isCompletedExceptionally();
    } else {
      sender.setTitle("a", "two").join();
      device.receive(sender, "a");
    }
    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);

    assertThat(device.causesOf("a")).containsExactly(ChangeCause.COMMITTED, ChangeCause.COMMITTED);
    DocumentChange change = device.changes.get(1);
    assertThat(change.isLocal()).isEqualTo(isLocal);
    assertThat(change.added()).hasSize(1);
    assertThat(change.before().toValue())
        .isEqualTo(device.changes.get(0).after().toValue())
        .isNotEqualTo(change.after().toValue());
  }

  @Test
  void subscribe_visitorSeesAnInDoubtCommit_listenerDoesNotReceiveTheCommit() {
    device.failAfterWriting(batch -> StoredMarks.changedDocuments(batch) > 0);
    assertThat(device.setTitle("a", "one")).isCompletedExceptionally();
    List<Object> seen = new ArrayList<>();

    device.await(
        device.replica.subscribe(StandaloneReplica.ID, (id, state) -> seen.add(id), seen::add));
    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);

    assertThat(seen).containsExactly(SubscribedReplica.id("a"));
  }

  @Test
  void view_updateAfterReevaluationIsInDoubt_keepsNoStaleRows() {
    byte[] key = {1};
    View view = openViewOfOneDocument(key);
    key[0] = 2;
    reevaluate("a", () -> device.failAfterWriting(batch -> true));

    key[0] = 3;
    device.setTitle("a", "two").join();
    device.setTitle("b", "one").join();
    device.await(
        device
            .replica
            .erasures()
            .erase(StandaloneReplica.ID, StandaloneReplica.SCOPE, List.of(Histories.name("b"))));

    assertThat(keysOf(view)).containsOnly(3);
  }

  @Test
  void view_updateAfterReevaluationIsNotStored_isRetriedDespiteLaterCommits() {
    byte[] key = {1};
    View view = openViewOfOneDocument(key);
    key[0] = 2;
    reevaluate("a", () -> device.isStoreDown = true);

    device.isStoreDown = false;
    device.setTitle("b", "one").join();
    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);

    assertThat(keysOf(view)).containsExactly(2, 2);
  }

  /** A test changes the key to simulate a change of the document's state. */
  private View openViewOfOneDocument(byte[] key) {
    device.setTitle("a", "one").join();
    return device.await(
        device.replica.openView(
            StandaloneReplica.ID,
            "keys",
            1,
            (id, state, rows) -> rows.put(key.clone(), new byte[0])));
  }

  private static List<Integer> keysOf(View view) {
    List<Integer> keys = new ArrayList<>();
    view.scan(new byte[0], new byte[0], row -> keys.add((int) row.key()[0]));
    return keys;
  }

  private void reevaluate(String document, Runnable beforeViewUpdate) {
    List<DocumentId> ids = List.of(SubscribedReplica.id(document));
    Store store = PackageAccess.engine(device.replica).localStore().store();
    store.commit(
        new Batch(List.of(), List.of(), new ChangeLog(store.indexes()).listAgain(ids), List.of()));
    beforeViewUpdate.run();
    CommitEvent event = CommitEvent.of(ChangeCause.REEVALUATED, StandaloneReplica.ID, ids);
    device.scheduler.run(() -> PackageAccess.engine(device.replica).events().publish(event));
    device.scheduler.runUntilIdle();
  }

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

  @ParameterizedTest
  @CsvSource({"1, true", "2, false", "2, true", "3, false", "3, true"})
  void edit_afterAFailedDiscard_survivesARestart(int failedWrite, boolean isStored) {
    device.setTitle("a", "one").join();
    AtomicInteger writes = new AtomicInteger();
    if (isStored) {
      device.failAfterWriting(batch -> writes.incrementAndGet() == failedWrite);
    } else {
      device.failBeforeWriting(batch -> writes.incrementAndGet() == failedWrite);
    }
    assertThat(device.run(device.replica.discard(StandaloneReplica.ID))).isCompletedExceptionally();

    device.setTitle("b", "one").join();

    assertThat(device.replica.hasJoined(StandaloneReplica.ID)).isTrue();
    device.crash();
    assertThat(device.await(device.replica.read(SubscribedReplica.id("b")))).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void edit_afterAFailedLeave_restoresTheRecordsOfTheScope(boolean isDeferred) {
    device.setTitle("a", "one").join();
    device.failAfterWriting(batch -> true);
    CompletionStage<?> left =
        isDeferred
            ? device.replica.internal().leaves().discardWhenSent(StandaloneReplica.ID, "label")
            : device.replica.leave(StandaloneReplica.ID);
    assertThat(device.run(left)).isCompletedExceptionally();

    device.setTitle("b", "one").join();

    String scope = StandaloneReplica.ID.hex();
    assertThat(device.await(device.replica.state("scope/" + scope))).isPresent();
    assertThat(device.await(device.replica.state("leaving/" + scope))).isEmpty();
  }

  @Test
  void edit_afterAFailedErasure_isNotErased() {
    device.setTitle("a", "one").join();
    device.failAfterWriting(batch -> true);
    Erasures erasures = device.replica.erasures();
    DocumentName name = Histories.name("a");
    assertThat(
            device.run(
                erasures.erase(StandaloneReplica.ID, StandaloneReplica.SCOPE, List.of(name))))
        .isCompletedExceptionally();

    device.setTitle("a", "two").join();
    device.scheduler.advance(SubscribedReplica.RECOVERY_DELAY);

    assertThat(device.await(device.replica.read(erasures.current(name).documentId()))).isPresent();
  }

  @Test
  void join_firstAttemptFailedToCancelADiscard_keepsLaterEdits() {
    device.setTitle("a", "one").join();
    device.failBeforeWriting(batch -> !batch.dropped().isEmpty());
    assertThat(device.run(device.replica.discard(StandaloneReplica.ID))).isNotCompleted();
    device.failBeforeWriting(
        batch -> batch.states().stream().anyMatch(one -> one.name().startsWith("discard/")));
    assertThat(device.run(device.replica.join(StandaloneReplica.SCOPE))).isCompletedExceptionally();

    device.await(device.replica.join(StandaloneReplica.SCOPE));
    device.setTitle("b", "one").join();
    device.scheduler.advance(Duration.ofMinutes(1));

    assertThat(device.await(device.replica.read(SubscribedReplica.id("b")))).isPresent();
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
