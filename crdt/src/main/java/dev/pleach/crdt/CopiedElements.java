package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.OpId;
import dev.pleach.crdt.internal.graph.Causality;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Records in a reverting block which list elements it has inserted again
 * (docs/spec/data.md#reverts).
 */
final class CopiedElements {
  private static final String PREFIX = "pleachcp";
  private static final int RUN_BYTES = Long.BYTES + 3 * Character.BYTES;
  private static final int RUNS_PER_NOTE = 1_024;

  /** Consecutive ops that copy elements with consecutive fingerprints. */
  private record Run(long original, OpId copy, int count) {}

  private final List<Run> runs = new ArrayList<>();

  /** Adds a copy, unless the fingerprint of its original is 0, which means unknown. */
  void add(long original, OpId copy) {
    Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (last != null
        && last.original + last.count == original
        && last.copy.plus(last.count).equals(copy)) {
      runs.set(runs.size() - 1, new Run(last.original, last.copy, last.count + 1));
    } else if (original != 0) {
      runs.add(new Run(original, copy, 1));
    }
  }

  void write(OpWriter out) {
    for (int from = 0; from < runs.size(); from += RUNS_PER_NOTE) {
      List<Run> part = runs.subList(from, Math.min(runs.size(), from + RUNS_PER_NOTE));
      out.root()
          .emit(
              _ -> {
                ByteBuffer bytes = ByteBuffer.allocate(RUN_BYTES * part.size());
                for (Run run : part) {
                  bytes
                      .putLong(run.original)
                      .putChar((char) (-1 - run.copy.event()))
                      .putChar((char) run.copy.number())
                      .putChar((char) run.count);
                }
                return Notes.toOp(PREFIX, bytes.array());
              });
    }
  }

  /**
   * Reports the fingerprint of each original in a note, with the op of its copy.
   *
   * @param blocks the events of the revert, up to the event of the note
   * @param reported the originals of the copies so far; the note ends at a repeated copy, which
   *     bounds the work
   */
  static void read(
      Op note,
      Events<?> events,
      List<Integer> blocks,
      Map<Long, Long> reported,
      BiConsumer<Long, Long> action) {
    ByteBuffer bytes = Notes.read(note, PREFIX).orElse(null);
    while (bytes != null && bytes.remaining() >= RUN_BYTES) {
      long original = bytes.getLong();
      int block = bytes.getChar();
      int number = bytes.getChar();
      int count = bytes.getChar();
      if (block >= blocks.size() || number + count > events.opCount(blocks.get(block))) {
        return;
      }
      for (int i = 0; i < count; i++) {
        long copy = Causality.op(blocks.get(block), number + i);
        if (reported.putIfAbsent(copy, original + i) != null) {
          return;
        }
        action.accept(original + i, copy);
      }
    }
  }
}
