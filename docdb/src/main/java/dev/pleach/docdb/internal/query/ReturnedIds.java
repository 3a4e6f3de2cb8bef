package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A set of {@code _id}s that stores 64 bits of the SHA-256 of each id. Among a million ids, any two
 * are confused with a probability of 3 in 100 million. Not thread-safe.
 */
final class ReturnedIds {
  /** A short stream ends before any id is hashed. */
  private static final int UNHASHED_MAX = 4_096;

  private final List<Value> unhashed = new ArrayList<>();
  private long[] hashes = {};
  private int count;

  void add(Value id) {
    unhashed.add(id);
    if (unhashed.size() == UNHASHED_MAX) {
      hashAll();
    }
  }

  /** Returns a test for the ids that were added so far. The next call invalidates the test. */
  Predicate<Value> untilNow() {
    hashAll();
    int sorted = count;
    Arrays.sort(hashes, 0, sorted);
    return id -> Arrays.binarySearch(hashes, 0, sorted, hash(id)) >= 0;
  }

  private void hashAll() {
    if (hashes.length < count + unhashed.size()) {
      hashes = Arrays.copyOf(hashes, count + count / 2 + unhashed.size());
    }
    unhashed.forEach(id -> hashes[count++] = hash(id));
    unhashed.clear();
  }

  private static long hash(Value id) {
    return ByteBuffer.wrap(Digest.sha256(DagCbor.encode(id)).bytes()).getLong();
  }
}
