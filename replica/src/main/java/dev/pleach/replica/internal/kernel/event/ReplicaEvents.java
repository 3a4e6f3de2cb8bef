package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Dispatches internal events, first to the components of a replica in their {@link ListenerOrder},
 * and then to the observers. Must be used only on the engine thread, except to add or remove an
 * observer.
 *
 * <p>All subjects share one list of listeners, so a registration cannot omit a subject.
 */
public final class ReplicaEvents {
  /** The components, followed by the observers. */
  private final List<ReplicaListener> listeners = new ArrayList<>();

  /** Caches the listeners of each subject, because every frame causes events. */
  private final Map<Class<?>, List<ReplicaListener>> bySubject = new HashMap<>();

  private final Set<ListenerOrder> positions = new HashSet<>();

  /**
   * Adds a component that listens for the lifetime of the replica.
   *
   * @throws IllegalStateException if the position already has a listener
   */
  public synchronized void addListener(ListenerOrder position, ReplicaListener listener) {
    if (!positions.add(position)) {
      throw new IllegalStateException(
          position + " already has a listener; add a constant to ListenerOrder");
    }
    int index = (int) positions.stream().filter(other -> other.compareTo(position) < 0).count();
    listeners.add(index, listener);
    bySubject.clear();
  }

  /**
   * Adds a listener to a running replica. Observers are notified after all components, in the order
   * of their registration. The application determines that order, so an observer must not depend on
   * another observer.
   */
  public synchronized void addObserver(ReplicaListener observer) {
    listeners.add(observer);
    bySubject.clear();
  }

  public synchronized void removeObserver(ReplicaListener observer) {
    listeners.remove(observer);
    bySubject.clear();
  }

  public void publish(CommitEvent change) {
    dispatch(CommitListener.class, listener -> listener.changed(change));
  }

  /** Reports a single event, which has no end. */
  public void report(Problem problem) {
    dispatch(ProblemListener.class, listener -> listener.problem(problem));
  }

  /**
   * Reports an occurrence of a lasting condition. The application receives only the first problem
   * with an equal key, until the condition ends.
   */
  public void reportOngoing(Object key, Problem problem) {
    reportOngoing(key, problem, Duration.ZERO);
  }

  /**
   * Reports an occurrence of a condition that a retry may end. The application receives the problem
   * only when the condition has kept occurring for the grace period.
   */
  public void reportOngoing(Object key, Problem problem, Duration grace) {
    dispatch(ProblemListener.class, listener -> listener.problemContinues(key, problem, grace));
  }

  /** Ends the condition with a key, if the condition exists. */
  public void endProblem(Object key) {
    dispatch(ProblemListener.class, listener -> listener.problemEnded(key));
  }

  /** Ends the matching problems of all conditions. */
  public void endProblems(Predicate<Problem> isOver) {
    dispatch(ProblemListener.class, listener -> listener.problemsEnded(isOver));
  }

  public void notifyDocumentRemovalListeners(Consumer<DocumentRemovalListener> event) {
    dispatch(DocumentRemovalListener.class, event);
  }

  public void notifyBlockReplacementListeners(Consumer<BlockReplacementListener> event) {
    dispatch(BlockReplacementListener.class, event);
  }

  public void notifyCorruptionListeners(Consumer<CorruptionListener> event) {
    dispatch(CorruptionListener.class, event);
  }

  public void notifyAttachmentListeners(Consumer<AttachmentListener> event) {
    dispatch(AttachmentListener.class, event);
  }

  public void notifySyncProgressListeners(Consumer<SyncProgressListener> event) {
    dispatch(SyncProgressListener.class, event);
  }

  public void notifyPeerListeners(Consumer<PeerListener> event) {
    dispatch(PeerListener.class, event);
  }

  public void notifyReplicatorListeners(Consumer<ReplicatorListener> event) {
    dispatch(ReplicatorListener.class, event);
  }

  public void notifyDeliveryFailureListeners(Consumer<DeliveryFailureListener> event) {
    dispatch(DeliveryFailureListener.class, event);
  }

  public void notifySyncStateListeners(Consumer<SyncStateListener> event) {
    dispatch(SyncStateListener.class, event);
  }

  /** Reports that the sync state of one scope may have changed. */
  public void notifySyncStateChanged(ScopeId scope) {
    List<ScopeId> scopes = List.of(scope);
    notifySyncStateListeners(listener -> listener.scopeStatesChanged(scopes));
  }

  public void notifySyncRequestListeners(Consumer<SyncRequestListener> event) {
    dispatch(SyncRequestListener.class, event);
  }

  public void notifyAcknowledgementListeners(Consumer<AcknowledgementListener> event) {
    dispatch(AcknowledgementListener.class, event);
  }

  public void notifyScopeListeners(Consumer<ScopeListener> event) {
    dispatch(ScopeListener.class, event);
  }

  public void notifyMemberLogListeners(Consumer<MemberLogListener> event) {
    dispatch(MemberLogListener.class, event);
  }

  public void notifyMissingAttachmentListeners(Consumer<MissingAttachmentListener> event) {
    dispatch(MissingAttachmentListener.class, event);
  }

  public void notifyNoticeListeners(Consumer<NoticeListener> event) {
    dispatch(NoticeListener.class, event);
  }

  private <L extends ReplicaListener> void dispatch(Class<L> type, Consumer<L> event) {
    for (ReplicaListener listener : listenersOf(type)) {
      event.accept(type.cast(listener));
    }
  }

  private synchronized List<ReplicaListener> listenersOf(Class<?> type) {
    return bySubject.computeIfAbsent(
        type, subject -> listeners.stream().filter(subject::isInstance).toList());
  }
}
