package dev.pleach.dag.sync.internal.wire;

import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.sync.internal.PackedItems;

/**
 * Encodes and decodes the doc items of a large scope, grouped by the first two bytes of doc8. Each
 * group, from the first one to the last one that has items, consists of a uvarint count followed by
 * that many items. An item is the other 6 bytes of doc8 and the 8 bytes of state8. A group may
 * continue in the next part, which then starts with that group.
 */
public final class GroupedItems {
  private static final int GROUPS = 65_536;
  private static final int REST_BYTES = PackedItems.DOC_BYTES - 2;

  private GroupedItems() {}

  public static byte[] pack(int firstGroup, PackedItems items) {
    Column out = new Column(new byte[items.size() * REST_BYTES + 16], 0, 0);
    int group = firstGroup;
    int at = 0;
    while (at < items.size()) {
      int end = at;
      while (end < items.size() && groupOf(items, end) == group) {
        end++;
      }
      out.putNumber(end - at);
      for (; at < end; at++) {
        int item = at * PackedItems.DOC_BYTES;
        out.put(new Column(items.raw(), item + 2, item + PackedItems.DOC_BYTES));
      }
      group++;
      if (group > GROUPS && at < items.size()) {
        throw new IllegalArgumentException("items before group " + firstGroup);
      }
    }
    return out.toBytes();
  }

  public static int groupOf(PackedItems items, int item) {
    return (int) (items.name(item) >>> 48);
  }

  public static PackedItems unpack(int firstGroup, byte[] packed) {
    Column in = new Column(packed, 0, packed.length);
    // An item of 14 bytes expands to 16 bytes, and a group takes at least one byte.
    Column out = new Column(new byte[packed.length / 7 * 8 + 16], 0, 0);
    for (int group = firstGroup; !in.isFullyRead(); group++) {
      if (group >= GROUPS) {
        throw new MalformedException("a group above " + (GROUPS - 1));
      }
      int count = in.count(in.remaining() / REST_BYTES);
      for (int i = 0; i < count; i++) {
        out.put(group >>> 8);
        out.put(group);
        out.put(in.slice(REST_BYTES));
      }
    }
    return PackedItems.own(PackedItems.DOC_BYTES, out.toBytes());
  }
}
