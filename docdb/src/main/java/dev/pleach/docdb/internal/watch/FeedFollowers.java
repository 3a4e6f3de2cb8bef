package dev.pleach.docdb.internal.watch;

import dev.pleach.docdb.FeedEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the readers of one change feed by their latest positions. Thread-safe. */
public final class FeedFollowers {
  private static final int POSITIONS_MAX = 256;

  private final Map<String, Integer> counts = new LinkedHashMap<>();

  /** Records a page that a reader has received, and returns the page. */
  public synchronized List<FeedEntry> onRead(String from, List<FeedEntry> page) {
    counts.computeIfPresent(from, (_, count) -> count == 1 ? null : count - 1);
    String to = page.isEmpty() ? from : page.get(page.size() - 1).position();
    if (!to.equals(FeedEntry.START)) {
      counts.merge(to, 1, Integer::sum);
    }
    if (counts.size() > POSITIONS_MAX) {
      counts.remove(counts.keySet().iterator().next());
    }
    return page;
  }

  /** Returns true if no reader has rows, for example because all have read the final reset. */
  public synchronized boolean isEmpty() {
    return counts.isEmpty();
  }
}
