package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.port.Entropy;
import dev.pleach.port.WallClock;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates ids that sort in the order of their creation. An id consists of {@code t-}, a hybrid
 * logical clock as 16 hexadecimal digits, {@code -}, and 16 random hexadecimal digits. The clock
 * has 4,096 ticks per millisecond since 1970, and is advanced past the greatest such id in the
 * collection. Thread-safe.
 */
public final class OrderedIdGenerator {
  private static final String PREFIX = "t-";
  private static final int DIGITS = 2 * Long.BYTES;
  private static final int COUNTER_BITS = 12;
  private static final int FRESH_IDS_MAX = 1_024;

  /** Delays the loading of the regular expressions, which opening a collection does not need. */
  private static final class OrderedIds {
    static final Filter RANGE =
        Filter.and(
            Filter.gt(Document.ID, PREFIX),
            Filter.lt(Document.ID, PREFIX + "1"),
            Filter.regex(Document.ID, "^t-[0-9a-f]{16}-[0-9a-f]{16}$"));
  }

  /**
   * A time in the year 10889. Ids after this time do not advance the clock, so that no writer can
   * make the clock overflow.
   */
  private static final long MILLIS_MAX = (1L << 48) - 1;

  /** The clock value of the last generated id, which may not be inserted yet. */
  private final AtomicLong lastClock = new AtomicLong();

  /** The latest generated ids that no write has used. */
  private final Set<Value> fresh = new LinkedHashSet<>();

  private final CollectionScope scope;
  private final CollectionIndexes indexes;
  private final WallClock wallClock;
  private final Entropy entropy;

  public OrderedIdGenerator(
      CollectionScope scope, CollectionIndexes indexes, WallClock wallClock, Entropy entropy) {
    this.scope = scope;
    this.indexes = indexes;
    this.wallClock = wallClock;
    this.entropy = entropy;
  }

  public String next() {
    long now = Math.max(0, Math.min(MILLIS_MAX, wallClock.millis())) << COUNTER_BITS;
    long minimum = Math.max(now, greatestStoredClock() + 1);
    long clock = lastClock.updateAndGet(before -> Math.max(before + 1, minimum));
    byte[] random = new byte[Long.BYTES];
    entropy.fill(random);
    String id =
        PREFIX
            + Hex.format(ByteBuffer.allocate(Long.BYTES).putLong(clock).array())
            + "-"
            + Hex.format(random);
    if (scope.needsLeases()) {
      addFresh(Value.of(id));
    }
    return id;
  }

  private synchronized void addFresh(Value id) {
    fresh.add(id);
    if (fresh.size() > FRESH_IDS_MAX) {
      fresh.remove(fresh.iterator().next());
    }
  }

  /** Returns true at the first call for a recently generated id. */
  public synchronized boolean takeIfFresh(Value id) {
    return fresh.remove(id);
  }

  private long greatestStoredClock() {
    return PlannedQuery.create(scope, indexes, OrderedIds.RANGE, Sort.descending(Document.ID), 1)
        .run()
        .map(document -> ((Value.Text) document.id().orElseThrow()).value())
        .map(id -> Long.parseLong(id.substring(PREFIX.length(), PREFIX.length() + DIGITS), 16))
        .findFirst()
        .orElse(0L);
  }
}
