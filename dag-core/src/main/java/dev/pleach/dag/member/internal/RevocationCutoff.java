package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.internal.Backports;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The newest blocks of a member, per collection, that another member had received when it revoked
 * the member's permission.
 *
 * <p>The layout is a sorted list of byte strings. Each byte string has the first 8 bytes of the
 * scope id, followed by the first 16 bytes of the digest of each block, sorted and without
 * duplicates. A byte string may list no blocks.
 */
final class RevocationCutoff {
  static final RevocationCutoff NONE = new RevocationCutoff(List.of());

  private static final int SCOPE_BYTES = 8;

  private final List<byte[]> rows;
  private final Map<Long, byte[]> prefixes = new HashMap<>();

  private RevocationCutoff(List<byte[]> rows) {
    this.rows = rows;
    for (byte[] row : rows) {
      prefixes.put(Seen.scopeKey(row), Arrays.copyOfRange(row, SCOPE_BYTES, row.length));
    }
  }

  /**
   * Parses the encoded form.
   *
   * @throws IllegalArgumentException if the byte strings do not have the required layout
   */
  static RevocationCutoff of(List<byte[]> rows) {
    for (int i = 0; i < rows.size(); i++) {
      checkRow(rows.get(i));
      if (i > 0 && comparePrefixes(rows.get(i - 1), 0, rows.get(i), 0, SCOPE_BYTES) >= 0) {
        throw new IllegalArgumentException("collections must be sorted and without duplicates");
      }
    }
    return new RevocationCutoff(List.copyOf(rows));
  }

  private static void checkRow(byte[] row) {
    if (row.length < SCOPE_BYTES || (row.length - SCOPE_BYTES) % Seen.PREFIX_BYTES != 0) {
      throw new IllegalArgumentException("seen blocks of " + row.length + " bytes");
    }
    int size = Seen.PREFIX_BYTES;
    for (int offset = SCOPE_BYTES + size; offset < row.length; offset += size) {
      if (comparePrefixes(row, offset - size, row, offset, size) >= 0) {
        throw new IllegalArgumentException("seen blocks must be sorted and without duplicates");
      }
    }
  }

  private static int comparePrefixes(byte[] a, int atA, byte[] b, int atB, int length) {
    return Backports.compareUnsigned(a, atA, atA + length, b, atB, atB + length);
  }

  /**
   * Encodes the newest blocks of each collection, split into parts of at most {@code bytesMax}
   * bytes.
   */
  static List<RevocationCutoff> of(Map<ScopeId, List<Cid>> tips, int bytesMax) {
    List<RevocationCutoff> parts = new ArrayList<>();
    List<byte[]> rows = new ArrayList<>();
    int bytesLeft = bytesMax;
    for (ScopeId scope : tips.keySet().stream().sorted().toList()) {
      SortedSet<byte[]> sorted = new TreeSet<>(Backports::compareUnsigned);
      tips.getOrDefault(scope, List.of()).forEach(tip -> sorted.add(Seen.digestPrefix(tip)));
      List<byte[]> prefixes = List.copyOf(sorted);
      int from = 0;
      do {
        if (bytesLeft < SCOPE_BYTES + 2 * Seen.PREFIX_BYTES) {
          parts.add(new RevocationCutoff(List.copyOf(rows)));
          rows.clear();
          bytesLeft = bytesMax;
        }
        int to =
            Math.min(prefixes.size(), from + (bytesLeft - SCOPE_BYTES - 8) / Seen.PREFIX_BYTES);
        byte[] row = row(scope.prefix64(), prefixes.subList(from, to));
        rows.add(row);
        bytesLeft -= row.length + 8;
        from = to;
      } while (from < prefixes.size());
    }
    parts.add(new RevocationCutoff(List.copyOf(rows)));
    return parts;
  }

  private static byte[] row(long key, List<byte[]> prefixes) {
    ByteBuffer row = ByteBuffer.allocate(SCOPE_BYTES + prefixes.size() * Seen.PREFIX_BYTES);
    row.putLong(key);
    prefixes.forEach(row::put);
    return row.array();
  }

  List<byte[]> rows() {
    return rows;
  }

  /**
   * Returns the concatenated digest prefixes of the blocks in a collection, or empty if the
   * collection is not listed.
   */
  Optional<byte[]> prefixesIn(ScopeId scope) {
    return Optional.ofNullable(prefixes.get(scope.prefix64()));
  }

  /** Returns a copy without some sorted items. */
  RevocationCutoff without(byte[] items) {
    List<byte[]> all = new ArrayList<>();
    for (byte[] row : rows) {
      List<byte[]> kept = new ArrayList<>();
      for (int at = SCOPE_BYTES; at < row.length; at += Seen.PREFIX_BYTES) {
        kept.add(Arrays.copyOfRange(row, at, at + Seen.PREFIX_BYTES));
      }
      kept.removeIf(item -> Seen.containsPrefix(items, item));
      all.add(row(Seen.scopeKey(row), kept));
    }
    return new RevocationCutoff(List.copyOf(all));
  }

  boolean has(CutoffMarker marker) {
    return prefixes.containsKey(marker.key());
  }

  /** Returns the concatenated items of the row of a marker. */
  Optional<byte[]> items(CutoffMarker marker) {
    return Optional.ofNullable(prefixes.get(marker.key()));
  }

  RevocationCutoff with(CutoffMarker marker) {
    return with(marker, List.of());
  }

  /** Adds the row of a marker. The items have 16 bytes each, and must be sorted. */
  RevocationCutoff with(CutoffMarker marker, List<byte[]> items) {
    List<byte[]> all = new ArrayList<>(rows);
    all.add(row(marker.key(), items));
    all.sort(Backports::compareUnsigned);
    return of(all);
  }
}
