package dev.pleach.adapter.libp2p.internal.host;

import java.util.ArrayList;
import java.util.List;

/** Postpones periodic tasks while the host is offline, so that they set no timers. Thread-safe. */
final class OfflineGate {
  private final List<Runnable> postponed = new ArrayList<>();
  private volatile boolean isOnline = true;

  boolean isOnline() {
    return isOnline;
  }

  /** Sets the state, and returns the postponed tasks that the caller must now run. */
  synchronized List<Runnable> setOnline(boolean online) {
    isOnline = online;
    if (!online) {
      return List.of();
    }
    List<Runnable> due = List.copyOf(postponed);
    postponed.clear();
    return due;
  }

  void runWhenOnline(Runnable task) {
    synchronized (this) {
      if (!isOnline) {
        postponed.add(task);
        return;
      }
    }
    task.run();
  }
}
