package dev.pleach.replica.internal.event;

import dev.pleach.replica.Problem;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Dispatches internal events, first to the components of a replica in their {@link ListenerOrder},
 * and then to the observers. Must be used only on the engine thread, except to add or remove an
 * observer.
 *
 * <p>All subjects share one list of listeners, so a registration cannot omit a subject.
 */
public final class ReplicaEvents {
  /** The components, followed by the observers. */
  private final List<ReplicaListener> listeners = new CopyOnWriteArrayList<>();

  private final Set<ListenerOrder> positions = new HashSet<>();

  /**
   * Adds a component that listens for the lifetime of the replica.
   *
   * @throws IllegalStateException if the position already has a listener
   */
  public void addListener(ListenerOrder position, ReplicaListener listener) {
    if (!positions.add(position)) {
      throw new IllegalStateException(
          position + " already has a listener; add a constant to ListenerOrder");
    }
    int index = (int) positions.stream().filter(other -> other.compareTo(position) < 0).count();
    listeners.add(index, listener);
  }

  /**
   * Adds a listener to a running replica. Observers are notified after all components, in the order
   * of their registration. The application determines that order, so an observer must not depend on
   * another observer.
   */
  public void addObserver(ReplicaListener observer) {
    listeners.add(observer);
  }

  public void removeObserver(ReplicaListener observer) {
    listeners.remove(observer);
  }

  public void publish(CommitEvent change) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof CommitListener target) {
        target.changed(change);
      }
    }
  }

  public void report(Problem problem) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof ProblemListener target) {
        target.problem(problem);
      }
    }
  }

  public void notifyDocumentRemovalListeners(Consumer<DocumentRemovalListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof DocumentRemovalListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyBlockReplacementListeners(Consumer<BlockReplacementListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof BlockReplacementListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyCorruptionListeners(Consumer<CorruptionListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof CorruptionListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyAttachmentListeners(Consumer<AttachmentListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof AttachmentListener target) {
        event.accept(target);
      }
    }
  }

  public void notifySyncProgressListeners(Consumer<SyncProgressListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof SyncProgressListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyPeerListeners(Consumer<PeerListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof PeerListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyReplicatorListeners(Consumer<ReplicatorListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof ReplicatorListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyDeliveryFailureListeners(Consumer<DeliveryFailureListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof DeliveryFailureListener target) {
        event.accept(target);
      }
    }
  }

  public void notifySyncStateListeners(Consumer<SyncStateListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof SyncStateListener target) {
        event.accept(target);
      }
    }
  }

  public void notifySyncRequestListeners(Consumer<SyncRequestListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof SyncRequestListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyAcknowledgementListeners(Consumer<AcknowledgementListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof AcknowledgementListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyScopeListeners(Consumer<ScopeListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof ScopeListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyMemberLogListeners(Consumer<MemberLogListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof MemberLogListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyMissingAttachmentListeners(Consumer<MissingAttachmentListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof MissingAttachmentListener target) {
        event.accept(target);
      }
    }
  }

  public void notifyNoticeListeners(Consumer<NoticeListener> event) {
    for (ReplicaListener listener : listeners) {
      if (listener instanceof NoticeListener target) {
        event.accept(target);
      }
    }
  }
}
