package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.Digest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Divides the hexadecimal ids of attachments into ranges, so that a member and a host transfer only
 * the ranges that differ.
 */
public final class IdRanges {
  /** The number of subranges of a range. */
  public static final int FAN_OUT = 16;

  /** The maximum number of digits in the prefix of a range. */
  public static final int PREFIX_MAX = 63;

  private IdRanges() {}

  public static <V> NavigableMap<String, V> withPrefix(NavigableMap<String, V> ids, String prefix) {
    NavigableMap<String, V> range = new TreeMap<>();
    for (Map.Entry<String, V> entry = ids.ceilingEntry(prefix);
        entry != null && entry.getKey().startsWith(prefix);
        entry = ids.higherEntry(entry.getKey())) {
      range.put(entry.getKey(), entry.getValue());
    }
    return range;
  }

  public static String subrange(String prefix, int index) {
    return prefix + Character.forDigit(index, FAN_OUT);
  }

  /** Returns the hash of ids, each with true if the attachment is complete. */
  public static Digest hash(NavigableMap<String, Boolean> ids) {
    StringBuilder text = new StringBuilder(ids.size() * (PREFIX_MAX + 2));
    ids.forEach((id, isComplete) -> text.append(id).append(isComplete ? '+' : '-'));
    return Digest.sha256(text.toString().getBytes(StandardCharsets.US_ASCII));
  }
}
