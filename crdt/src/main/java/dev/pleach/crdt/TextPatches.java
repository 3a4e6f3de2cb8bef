package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.sequence.Rope;
import dev.pleach.crdt.internal.sequence.RopeEdit;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.crdt.internal.sequence.SpanList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Computes the patches between two snapshots of a text. */
record TextPatches(Path path, TextUnit unit) {

  /** Returns the splices, followed by the changes of marks. */
  List<Patch> between(Node.OfText before, Node.OfText after) {
    List<Patch> patches = new ArrayList<>();
    Rope rope = before.rope();
    SpanList marks = before.marks();
    for (RopeEdit edit : editsBetween(before, after)) {
      int index = unit.fromCodePoints(rope, edit.index());
      patches.add(
          new Patch.SpliceText(
              path,
              index,
              unit.fromCodePoints(rope, edit.index() + edit.deleted()) - index,
              Node.OfText.valueOf(Rope.of(edit.inserted())).value()));
      rope = rope.splice(edit.index(), edit.deleted(), edit.inserted());
      marks =
          marks
              .delete(edit.index(), edit.deleted())
              .insert(
                  edit.index(),
                  edit.inserted().codePointCount(0, edit.inserted().length()),
                  Span.NONE);
    }
    after
        .marks()
        .changesSince(marks)
        .forEach(
            (start, span) -> {
              int index = unit.fromCodePoints(after.rope(), start);
              patches.add(
                  new Patch.MarkText(
                      path,
                      index,
                      unit.fromCodePoints(after.rope(), start + span.length()) - index,
                      span.marks()));
            });
    return patches;
  }

  /**
   * Prefers the recorded edits, because a comparison cannot tell which of two equal characters is
   * new.
   */
  @SuppressWarnings("ReferenceEquality")
  private static List<RopeEdit> editsBetween(Node.OfText before, Node.OfText after) {
    if (before.rope() == after.rope()) {
      return List.of();
    }
    List<RopeEdit> all = after.edits().map(RopeEdit::toList).orElse(List.of());
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i) == before.edits().orElse(null)) {
        return all.subList(i + 1, all.size());
      }
    }
    Optional<RopeEdit> recorded =
        after
            .edits()
            .filter(
                last ->
                    last.base() == before.rope() || last.base().toString().equals(before.text()));
    if (recorded.isPresent()) {
      return all;
    }
    Rope base = Rope.EMPTY.splice(0, 0, before.text());
    return StringDifference.between(before.text(), after.text()).stream()
        .map(
            change -> {
              int index = base.fromUtf16(change.index());
              return new RopeEdit(
                  base, null, index, base.fromUtf16(change.end()) - index, change.inserted());
            })
        .toList();
  }
}
