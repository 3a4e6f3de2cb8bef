package dev.pleach.crdt;

import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import java.util.List;

/**
 * A mark to write on a range of code points. All editors write marks through this record, because a
 * mark may need two adjacent ops (docs/spec/data.md#marks).
 *
 * @param value the value of the mark, or {@link Value#NULL} to remove the mark
 * @param isInherited true if the mark only continues a mark on restored text, or on text that is
 *     typed inside a link
 */
record MarkWrite(int index, int count, String name, Value value, boolean isInherited) {

  MarkWrite(int index, int count, String name, Value value) {
    this(index, count, name, value, false);
  }

  /** Returns the ops, which must be adjacent in one block. */
  List<Op> toOps(ContainerRef text) {
    Op mark = Op.mark(text, index, count, name, value);
    return isInherited || value.equals(Value.NULL)
        ? List.of(Op.plain(OpKind.KEEP, text), mark)
        : List.of(mark);
  }

  /** Updates a draft in the same way as the merge of the ops updates the text. */
  void applyTo(Draft.OfText draft, boolean followsCurrentRules) {
    boolean expands = Span.expands(name) || (value.equals(Value.NULL) && followsCurrentRules);
    draft.mark(index, count, name, value, expands);
  }

  void writeTo(OpWriter.Target text) {
    text.emitAll(this::toOps);
  }
}
