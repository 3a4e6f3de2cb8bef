package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.sequence.PersistentList.Measure;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The marks of the characters of a text, and of the gaps between the characters. Immutable, and an
 * edit takes O(log n) time.
 *
 * <p>Character i has the <em>position</em> 2i, and the gap after the character has the position 2i
 * + 1. The marks of a gap cover a character that is inserted there. Positions after the last span
 * have no marks.
 */
public final class SpanList {
  public static final SpanList EMPTY = new SpanList(PersistentList.empty());

  private static final Measure POSITIONS = Measure.FIRST;

  /** The lengths count positions. Neighbours have different marks, and the last span has a mark. */
  private final PersistentList<Span> spans;

  private SpanList(PersistentList<Span> spans) {
    this.spans = spans;
  }

  /** Creates a list from spans whose lengths count positions. */
  static SpanList ofPositions(List<Span> spans) {
    return EMPTY.replace(0, 0, spans);
  }

  /** Creates a list in which each gap has the marks of the preceding character. */
  public static SpanList ofCharacters(List<Span> spans) {
    return ofPositions(
        spans.stream().map(span -> new Span(2 * span.length(), span.marks())).toList());
  }

  /** Returns the marks of a character, or an empty map if the index is out of range. */
  public SortedMap<String, Value> ofCharacter(int index) {
    return at(2 * index);
  }

  /** Returns the marks that would cover a character that is inserted at an index. */
  public SortedMap<String, Value> ofGapBefore(int index) {
    return at(2 * index - 1);
  }

  private SortedMap<String, Value> at(int position) {
    return position < 0 || position >= spans.weight(POSITIONS)
        ? Span.NONE
        : spans.get(spans.indexAt(POSITIONS, position)).marks();
  }

  /** Returns all spans in use, including those that cover only a gap. */
  public List<Span> all() {
    return spans;
  }

  public SpanList insert(int index, int count, SortedMap<String, Value> marks) {
    return spans.isEmpty() && marks.isEmpty()
        ? this
        : replace(2 * index, 2 * index, List.of(new Span(2 * count, marks)));
  }

  public SpanList delete(int index, int count) {
    return spans.isEmpty() || count == 0
        ? this
        : replace(2 * index, 2 * (index + count), List.of());
  }

  /** Sets a mark on a range of positions. The null value removes the mark. */
  public SpanList mark(int from, int to, String name, Value value) {
    return replace(from, to, slice(from, to).stream().map(span -> span.with(name, value)).toList());
  }

  /** Returns the spans of a range of positions. */
  List<Span> slice(int from, int to) {
    List<Span> part = new ArrayList<>();
    int index = spans.indexAt(POSITIONS, from);
    int end = spans.weightBefore(POSITIONS, index);
    for (int at = from; at < to; at = end) {
      Span span = index < spans.size() ? spans.get(index++) : new Span(to - end, Span.NONE);
      end += span.length();
      part.add(new Span(Math.min(end, to) - at, span.marks()));
    }
    return part;
  }

  private SpanList replace(int from, int to, List<Span> added) {
    int first = spans.indexAt(POSITIONS, from - 1);
    int end = Math.min(spans.size(), spans.indexAt(POSITIONS, to) + 1);
    List<Span> parts = slice(spans.weightBefore(POSITIONS, first), from);
    parts.addAll(added);
    parts.addAll(slice(to, spans.weightBefore(POSITIONS, end)));
    List<Span> joined = Span.coalesce(parts);
    if (end == spans.size()
        && !joined.isEmpty()
        && joined.get(joined.size() - 1).marks().isEmpty()) {
      joined.remove(joined.size() - 1);
    }
    return new SpanList(spans.splice(first, end, joined));
  }

  /** Returns the spans of a range of characters, with lengths that count characters. */
  public List<Span> characters(int from, int to) {
    List<Span> all = new ArrayList<>();
    int at = 0;
    for (Span span : slice(2 * from, 2 * to)) {
      all.add(new Span((at + span.length() + 1) / 2 - (at + 1) / 2, span.marks()));
      at += span.length();
    }
    return Span.coalesce(all);
  }

  /**
   * Returns the ranges of characters whose marks differ in an earlier list, by their first indexes.
   */
  public SortedMap<Integer, Span> changesSince(SpanList earlier) {
    PersistentList.CommonEnds common = spans.commonEnds(earlier.spans);
    int length = spans.weight(POSITIONS);
    int earlierLength = earlier.spans.weight(POSITIONS);
    int end =
        length == earlierLength
            ? spans.weightBefore(POSITIONS, spans.size() - common.suffix())
            : Math.max(length, earlierLength);
    SortedMap<Integer, Span> changes = new TreeMap<>();
    int at = spans.weightBefore(POSITIONS, common.prefix()) / 2;
    for (Span span : characters(at, (end + 1) / 2)) {
      for (Span old : earlier.characters(at, at + span.length())) {
        if (!old.marks().equals(span.marks())) {
          changes.put(at, new Span(old.length(), span.marks()));
        }
        at += old.length();
      }
    }
    return changes;
  }
}
