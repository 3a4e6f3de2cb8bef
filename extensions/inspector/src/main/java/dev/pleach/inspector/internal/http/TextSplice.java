package dev.pleach.inspector.internal.http;

import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import java.util.ArrayList;
import java.util.List;

/**
 * The combined effect of adjacent edits of a text: a number of deleted characters, and the text
 * that replaces the characters. Positions and lengths count code points. Not thread-safe.
 */
final class TextSplice {
  private final List<Integer> inserted = new ArrayList<>();
  private long position;
  private long deletedCount;

  private TextSplice(long position) {
    this.position = position;
  }

  /** Combines consecutive insertions and deletions in one text, where the ops are adjacent. */
  static List<TextSplice> combine(List<Op> ops) {
    List<TextSplice> splices = new ArrayList<>();
    for (Op op : ops) {
      long length = op.kind() == OpKind.INSERT_TEXT ? 0 : op.length();
      long from = op.kind() == OpKind.DELETE_BACKWARD ? op.position() - length + 1 : op.position();
      if (splices.isEmpty() || !splices.get(splices.size() - 1).isAdjacent(from, length)) {
        splices.add(new TextSplice(from));
      }
      splices.get(splices.size() - 1).replace(from, length, op.text());
    }
    return splices;
  }

  private boolean isAdjacent(long from, long length) {
    return from <= position + inserted.size() && from + length >= position;
  }

  private void replace(long from, long length, String text) {
    int start = (int) Math.max(0, from - position);
    int end = (int) Math.min(inserted.size(), from + length - position);
    inserted.subList(start, end).clear();
    inserted.addAll(start, text.codePoints().boxed().toList());
    deletedCount += length - (end - start);
    position = Math.min(position, from);
  }

  /** Returns the number of deleted characters that existed before the first edit. */
  long deletedCount() {
    return deletedCount;
  }

  /** Returns the inserted text that remains after the last edit. */
  String insertedText() {
    StringBuilder text = new StringBuilder();
    inserted.forEach(text::appendCodePoint);
    return text.toString();
  }
}
