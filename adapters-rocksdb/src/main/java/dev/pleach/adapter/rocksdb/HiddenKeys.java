package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/**
 * Caches the sorted keys of the views of an encrypted store, because the hashed keys on disk have
 * no useful order. The keys of a view are loaded when the view is first scanned.
 *
 * <p>The cached keys are always a superset of the stored keys. A key is added before it is written,
 * and is removed only after it has been deleted and while no scan is running. A scan that iterates
 * over the cached keys therefore finds every row of its store snapshot. Thread-safe, but only one
 * thread may write at a time.
 */
final class HiddenKeys {
  private static final class OfView {
    final NavigableSet<byte[]> keys = new ConcurrentSkipListSet<>(Arrays::compareUnsigned);
    final CompletableFuture<Void> read = new CompletableFuture<>();
  }

  private final Map<ByteBuffer, OfView> views = new HashMap<>();
  private final List<byte[]> put = new ArrayList<>();
  private final List<byte[]> deleted = new ArrayList<>();
  private final NavigableSet<byte[]> gone = new TreeSet<>(Arrays::compareUnsigned);
  private int scans;

  /** Records a key that the next batch writes or deletes. */
  synchronized void add(byte[] key, boolean isPut) {
    (isPut ? put : deleted).add(key);
  }

  /** Adds the keys of the batch to the cache. Called just before the batch is written. */
  synchronized void writing() {
    put.forEach(gone::remove);
    put.forEach(this::note);
  }

  /**
   * Updates the cache after the batch has been written. The keys are added again, because a view
   * may have started loading in the meantime and missed them.
   */
  synchronized void written() {
    gone.addAll(deleted);
    writing();
    put.clear();
    deleted.clear();
    clean();
  }

  private void note(byte[] key) {
    OfView view = views.get(viewOf(key));
    if (view != null) {
      view.keys.add(key);
    }
  }

  private void clean() {
    if (scans == 0 && !gone.isEmpty()) {
      for (byte[] key : gone) {
        OfView view = views.get(viewOf(key));
        if (view != null) {
          view.keys.remove(key);
        }
      }
      gone.clear();
    }
  }

  private static ByteBuffer viewOf(byte[] key) {
    return ByteBuffer.wrap(Arrays.copyOf(key, Layout.VIEW_NAME_BYTES));
  }

  /** Registers a scan. The caller must call {@link #end} even if the scan fails. */
  synchronized void begin() {
    scans++;
  }

  /**
   * Returns the keys of a view, and loads them on first use.
   *
   * @param name the common prefix of the keys
   * @param reader supplies all stored keys of the view
   */
  NavigableSet<byte[]> of(byte[] name, Consumer<Consumer<byte[]>> reader) {
    ByteBuffer key = viewOf(name);
    OfView view;
    boolean isFirst;
    synchronized (this) {
      isFirst = !views.containsKey(key);
      view = views.computeIfAbsent(key, any -> new OfView());
    }
    if (isFirst) {
      try {
        reader.accept(view.keys::add);
        view.read.complete(null);
      } catch (RuntimeException e) {
        synchronized (this) {
          views.remove(key);
        }
        view.read.completeExceptionally(e);
      }
    }
    try {
      view.read.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StoreException known
          ? known
          : new StoreException("the keys of a view cannot be read", e);
    }
    return view.keys;
  }

  synchronized void end() {
    scans--;
    clean();
  }
}
