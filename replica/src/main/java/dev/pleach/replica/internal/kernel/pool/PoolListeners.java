package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.port.PeerId;
import dev.pleach.replica.PoolListener;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Notifies the listeners of a pool. An exception in one listener does not affect the others. Must
 * be used only on the engine thread.
 */
final class PoolListeners {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(PoolListeners.class);

  private final List<PoolListener> listeners = new ArrayList<>();

  boolean add(PoolListener listener) {
    return listeners.add(listener);
  }

  boolean remove(PoolListener listener) {
    return listeners.remove(listener);
  }

  boolean isEmpty() {
    return listeners.isEmpty();
  }

  void clear() {
    listeners.clear();
  }

  void notifyEach(Consumer<PoolListener> call) {
    List.copyOf(listeners).forEach(listener -> notifyListener(listener, call));
  }

  void notifyFailure(Optional<PeerId> peer, String reason) {
    notifyEach(listener -> listener.failed(peer, reason));
  }

  static void notifyListener(PoolListener listener, Consumer<PoolListener> call) {
    try {
      call.accept(listener);
    } catch (RuntimeException e) {
      WARNINGS.error("a listener of a pool failed", e);
    }
  }
}
