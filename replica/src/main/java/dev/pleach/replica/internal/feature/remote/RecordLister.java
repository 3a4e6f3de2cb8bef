package dev.pleach.replica.internal.feature.remote;

import dev.pleach.port.NameSystem;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Lists the folders of a storage for one poll. A bucket charges for each request, so the folders of
 * all scopes are listed together where the storage supports that.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class RecordLister {
  private final NameSystem names;
  private final Map<String, SortedMap<String, String>> prefetched = new HashMap<>();

  RecordLister(NameSystem names) {
    this.names = names;
  }

  /** Runs a poll that lists the given folders. */
  void poll(Set<String> folders, Runnable poll) {
    try {
      if (folders.size() > 1) {
        prefetched.putAll(names.listTogether(folders));
      }
      poll.run();
    } finally {
      prefetched.clear();
    }
  }

  /**
   * Returns the records of a folder with their versions. Only the first call of a poll may return a
   * prefetched listing, so a later call sees the writes of this device.
   */
  SortedMap<String, String> list(String folder) {
    SortedMap<String, String> listing = prefetched.remove(folder);
    return listing != null ? listing : names.list(folder);
  }
}
