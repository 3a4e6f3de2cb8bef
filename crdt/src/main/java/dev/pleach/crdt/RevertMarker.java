package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Records in a reverting block which blocks it reverts, so that a repeated request does not
 * subtract or insert twice (docs/spec/data.md#reverts).
 */
enum RevertMarker {
  REVERT("pleachrv"),

  /** Prevents only a revert. Another undo manager may undo the edit again after a redo. */
  UNDO("pleachun");

  private static final int MAGIC_BYTES = 8;
  private static final int DIGEST_BYTES = 32;
  private static final int BYTES = MAGIC_BYTES + 2 * DIGEST_BYTES;

  private final String magic;

  RevertMarker(String magic) {
    this.magic = magic;
  }

  Value of(Cid first, Cid last) {
    return Value.of(
        ByteBuffer.allocate(BYTES)
            .put(magic.getBytes(StandardCharsets.US_ASCII))
            .put(first.digest().bytes())
            .put(last.digest().bytes())
            .array());
  }

  /**
   * Returns true if an effective block has reverted any of the consecutive events from one to
   * another.
   */
  boolean coversAny(Events<?> events, int from, int to) {
    for (int event = from + 1; event < events.size(); event++) {
      if (events.counts(event)
          && events.op(event) instanceof Payload payload
          && payload.ops().stream().anyMatch(op -> overlaps(op, events, from, to))) {
        return true;
      }
    }
    return false;
  }

  private boolean overlaps(Op op, Events<?> events, int from, int to) {
    if (op.kind() != OpKind.REMOVE
        || op.container().parent().isPresent()
        || !(op.values().get(0) instanceof Value.ByteString key)
        || key.length() != BYTES
        || !new String(key.bytes(), 0, MAGIC_BYTES, StandardCharsets.US_ASCII).equals(magic)) {
      return false;
    }
    int first = find(events, key.bytes(), MAGIC_BYTES);
    int last = find(events, key.bytes(), MAGIC_BYTES + DIGEST_BYTES);
    return first >= 0
        && last >= 0
        && (first == to || events.isAncestor(first, to))
        && (from == last || events.isAncestor(from, last));
  }

  private static int find(Events<?> events, byte[] marker, int offset) {
    return events
        .find(Cid.ofBlock(Digest.of(Arrays.copyOfRange(marker, offset, offset + DIGEST_BYTES))))
        .orElse(-1);
  }
}
