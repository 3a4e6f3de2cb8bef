package dev.pleach.replica.internal.kernel.event;

/** Receives the durable changes of documents. */
public interface CommitListener extends ReplicaListener {
  /** Called after documents have changed durably, for any cause. */
  void changed(CommitEvent change);
}
