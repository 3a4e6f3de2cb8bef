package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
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
final class SeenBlocks {
  static final SeenBlocks NONE = new SeenBlocks(List.of());

  private static final int SCOPE_BYTES = 8;

  private final List<byte[]> rows;
  private final Map<Long, byte[]> names = new HashMap<>();

  private SeenBlocks(List<byte[]> rows) {
    this.rows = rows;
    for (byte[] row : rows) {
      names.put(Seen.scopeOf(row), Arrays.copyOfRange(row, SCOPE_BYTES, row.length));
    }
  }

  /**
   * Parses the encoded form.
   *
   * @throws IllegalArgumentException if the byte strings do not have the required layout
   */
  static SeenBlocks of(List<byte[]> rows) {
    for (int i = 0; i < rows.size(); i++) {
      checkRow(rows.get(i));
      if (i > 0 && compareNames(rows.get(i - 1), 0, rows.get(i), 0, SCOPE_BYTES) >= 0) {
        throw new IllegalArgumentException("collections must be sorted and without duplicates");
      }
    }
    return new SeenBlocks(List.copyOf(rows));
  }

  private static void checkRow(byte[] row) {
    if (row.length < SCOPE_BYTES || (row.length - SCOPE_BYTES) % Seen.NAME_BYTES != 0) {
      throw new IllegalArgumentException("seen blocks of " + row.length + " bytes");
    }
    int size = Seen.NAME_BYTES;
    for (int at = SCOPE_BYTES + size; at < row.length; at += size) {
      if (compareNames(row, at - size, row, at, size) >= 0) {
        throw new IllegalArgumentException("seen blocks must be sorted and without duplicates");
      }
    }
  }

  private static int compareNames(byte[] a, int atA, byte[] b, int atB, int length) {
    return Arrays.compareUnsigned(a, atA, atA + length, b, atB, atB + length);
  }

  /**
   * Encodes the newest blocks of each collection, split into parts of at most {@code bytesMax}
   * bytes.
   */
  static List<SeenBlocks> of(Map<ScopeId, List<Cid>> tips, int bytesMax) {
    List<SeenBlocks> parts = new ArrayList<>();
    List<byte[]> rows = new ArrayList<>();
    int room = bytesMax;
    for (ScopeId scope : tips.keySet().stream().sorted().toList()) {
      SortedSet<byte[]> sorted = new TreeSet<>(Arrays::compareUnsigned);
      tips.getOrDefault(scope, List.of()).forEach(tip -> sorted.add(Seen.nameOf(tip)));
      List<byte[]> names = List.copyOf(sorted);
      int from = 0;
      do {
        if (room < SCOPE_BYTES + 2 * Seen.NAME_BYTES) {
          parts.add(new SeenBlocks(List.copyOf(rows)));
          rows.clear();
          room = bytesMax;
        }
        int to = Math.min(names.size(), from + (room - SCOPE_BYTES - 8) / Seen.NAME_BYTES);
        byte[] row = row(scope, names.subList(from, to));
        rows.add(row);
        room -= row.length + 8;
        from = to;
      } while (from < names.size());
    }
    parts.add(new SeenBlocks(List.copyOf(rows)));
    return parts;
  }

  private static byte[] row(ScopeId scope, List<byte[]> names) {
    ByteBuffer row = ByteBuffer.allocate(SCOPE_BYTES + names.size() * Seen.NAME_BYTES);
    row.putLong(scope.prefix64());
    names.forEach(row::put);
    return row.array();
  }

  static List<SeenBlocks> joined(List<SeenBlocks> some, SeenBlocks more) {
    List<SeenBlocks> all = new ArrayList<>(some);
    all.add(more);
    return List.copyOf(all);
  }

  List<byte[]> rows() {
    return rows;
  }

  /**
   * Returns the concatenated digest prefixes of the blocks in a collection, or empty if the
   * collection is not listed.
   */
  Optional<byte[]> in(ScopeId scope) {
    return Optional.ofNullable(names.get(scope.prefix64()));
  }
}
