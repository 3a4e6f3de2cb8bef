package dev.pleach.port.support.internal;

import dev.pleach.dag.internal.Backports;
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
public final class ViewKeyCache {
  private static final byte[] VIEWS = StoreTables.indexKey("view", new byte[0]);

  /** The length of the key prefix that all rows of one view share. */
  public static final int VIEW_NAME_BYTES = VIEWS.length + 16;

  private static final class CachedView {
    final NavigableSet<byte[]> keys = new ConcurrentSkipListSet<>(Backports::compareUnsigned);
    final CompletableFuture<Void> loaded = new CompletableFuture<>();
  }

  private final Map<ByteBuffer, CachedView> views = new HashMap<>();
  private final List<byte[]> pendingPuts = new ArrayList<>();
  private final List<byte[]> pendingDeletes = new ArrayList<>();
  private final NavigableSet<byte[]> keysToRemove = new TreeSet<>(Backports::compareUnsigned);
  private int scans;

  /** Creates an empty cache. */
  public ViewKeyCache() {}

  /** Returns true if an index key or a prefix of index keys identifies a single view. */
  public static boolean isWithinSingleView(byte[] indexKey) {
    return indexKey.length >= VIEW_NAME_BYTES
        && Arrays.equals(Arrays.copyOf(indexKey, VIEWS.length), VIEWS);
  }

  /** Discards the recorded keys of a batch that was not written. */
  public synchronized void discardPending() {
    pendingPuts.clear();
    pendingDeletes.clear();
  }

  /** Records a key that the next batch writes or deletes. */
  public synchronized void add(byte[] key, boolean isPut) {
    (isPut ? pendingPuts : pendingDeletes).add(key);
  }

  /** Adds the keys of the batch to the cache. Called just before the batch is written. */
  public synchronized void beforeWrite() {
    pendingPuts.forEach(keysToRemove::remove);
    pendingPuts.forEach(this::addToCachedView);
  }

  /**
   * Updates the cache after the batch has been written. The keys are added again, because a view
   * may have started loading in the meantime and missed them.
   */
  public synchronized void afterWrite() {
    keysToRemove.addAll(pendingDeletes);
    beforeWrite();
    pendingPuts.clear();
    pendingDeletes.clear();
    removeDeletedKeys();
  }

  private void addToCachedView(byte[] key) {
    CachedView view = views.get(viewOf(key));
    if (view != null) {
      view.keys.add(key);
    }
  }

  private void removeDeletedKeys() {
    if (scans == 0 && !keysToRemove.isEmpty()) {
      for (byte[] key : keysToRemove) {
        CachedView view = views.get(viewOf(key));
        if (view != null) {
          view.keys.remove(key);
        }
      }
      keysToRemove.clear();
    }
  }

  private static ByteBuffer viewOf(byte[] key) {
    return ByteBuffer.wrap(Arrays.copyOf(key, VIEW_NAME_BYTES));
  }

  /** Registers a scan. The caller must call {@link #endScan} even if the scan fails. */
  public synchronized void beginScan() {
    scans++;
  }

  /**
   * Returns the keys of a view, and loads them on first use.
   *
   * @param name the common prefix of the keys
   * @param reader supplies all stored keys of the view
   */
  public NavigableSet<byte[]> keysOf(byte[] name, Consumer<Consumer<byte[]>> reader) {
    ByteBuffer key = viewOf(name);
    CachedView view;
    boolean isFirst;
    synchronized (this) {
      isFirst = !views.containsKey(key);
      view = views.computeIfAbsent(key, _ -> new CachedView());
      if (isFirst) {
        // A running write may commit after the keys are read, but before the scan's snapshot.
        pendingPuts.forEach(this::addToCachedView);
      }
    }
    if (isFirst) {
      try {
        reader.accept(view.keys::add);
        view.loaded.complete(null);
      } catch (RuntimeException e) {
        synchronized (this) {
          views.remove(key);
        }
        view.loaded.completeExceptionally(e);
      }
    }
    try {
      view.loaded.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof StoreException storeException
          ? storeException
          : new StoreException("the keys of a view cannot be read", e);
    }
    return view.keys;
  }

  /** Unregisters a scan. */
  public synchronized void endScan() {
    scans--;
    removeDeletedKeys();
  }
}
