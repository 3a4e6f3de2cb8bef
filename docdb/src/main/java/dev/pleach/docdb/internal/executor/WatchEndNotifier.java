package dev.pleach.docdb.internal.executor;

import dev.pleach.docdb.Watch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Implements {@link Watch#onSourceClosed} for the watches of one node. Thread-safe. */
public final class WatchEndNotifier {
  private final Map<SourcedWatch, Runnable> actions = new ConcurrentHashMap<>();
  private volatile boolean isNodeClosed;

  /**
   * Returns a watch that reports the end of its source and of the node.
   *
   * @param isSourceClosed detects a source that was closed before the action was registered
   */
  public Watch attach(Watch watch, Object source, BooleanSupplier isSourceClosed) {
    return new SourcedWatch(watch, source, isSourceClosed);
  }

  public void notifySourceClosed(Object source) {
    List.copyOf(actions.keySet()).stream()
        .filter(watch -> watch.source.equals(source))
        .forEach(this::runAction);
  }

  public void notifyNodeClosed() {
    isNodeClosed = true;
    List.copyOf(actions.keySet()).forEach(this::runAction);
  }

  private void runAction(SourcedWatch watch) {
    Optional.ofNullable(actions.remove(watch)).ifPresent(Tasks::runAndLogFailure);
  }

  private final class SourcedWatch implements Watch {
    private final Watch watch;
    private final Object source;
    private final BooleanSupplier isSourceClosed;

    SourcedWatch(Watch watch, Object source, BooleanSupplier isSourceClosed) {
      this.watch = watch;
      this.source = source;
      this.isSourceClosed = isSourceClosed;
    }

    @Override
    public void onSourceClosed(Runnable action) {
      actions.put(this, action);
      if (isNodeClosed || isSourceClosed.getAsBoolean()) {
        runAction(this);
      }
    }

    @Override
    public void close() {
      actions.remove(this);
      watch.close();
    }
  }
}
