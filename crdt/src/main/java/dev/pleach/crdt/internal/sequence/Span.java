package dev.pleach.crdt.internal.sequence;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A run of adjacent characters that have equal marks.
 *
 * @param length the number of code points
 * @param marks the values of the marks, by name
 */
public record Span(int length, SortedMap<String, Value> marks) {
  static final SortedMap<String, Value> NONE =
      Collections.unmodifiableSortedMap(new TreeMap<>(Value.KEY_ORDER));

  /**
   * Returns true if a mark with this name expands, which means that characters typed at its end
   * inherit the mark.
   */
  public static boolean expands(String name) {
    return !name.equals("link") && !LINE_MARKS.contains(name) && name.indexOf(':') < 0;
  }

  /** The marks that are attached to a line break and apply to its line. */
  private static final List<String> LINE_MARKS =
      List.of("align", "blockquote", "code-block", "direction", "header", "indent", "list");

  /** Returns a span of the same length with the given mark. The null value removes the mark. */
  Span with(String name, Value value) {
    SortedMap<String, Value> all = new TreeMap<>(marks);
    all.put(name, value);
    all.remove(name, Value.NULL);
    return new Span(length, all);
  }

  /**
   * Returns the marks of the character at an index, or an empty map if the index is out of range.
   */
  public static SortedMap<String, Value> at(List<Span> spans, int index) {
    int start = 0;
    for (Span span : spans) {
      if (index >= start && index < start + span.length) {
        return span.marks;
      }
      start += span.length;
    }
    return NONE;
  }

  /** Returns the spans of a range of a text. */
  static List<Span> slice(List<Span> spans, int length, int from, int to) {
    List<Span> part = new ArrayList<>();
    int start = 0;
    for (Span span : spans.isEmpty() ? List.of(new Span(length, NONE)) : spans) {
      int end = start + span.length;
      if (Math.max(start, from) < Math.min(end, to)) {
        part.add(new Span(Math.min(end, to) - Math.max(start, from), span.marks));
      }
      start = end;
    }
    return part;
  }

  /** Returns the spans after a range of the text is replaced by the spans {@code by}. */
  public static List<Span> replaced(List<Span> spans, int length, int from, int to, List<Span> by) {
    if (spans.isEmpty() && by.stream().allMatch(span -> span.marks.isEmpty())) {
      return spans;
    }
    List<Span> all = new ArrayList<>(slice(spans, length, 0, from));
    all.addAll(by);
    all.addAll(slice(spans, length, to, length));
    return coalesce(all);
  }

  /** Returns the spans after a mark is applied to a range of the text. */
  public static List<Span> marked(
      List<Span> spans, int length, int from, int to, String name, Value value) {
    List<Span> part =
        slice(spans, length, from, to).stream().map(span -> span.with(name, value)).toList();
    return replaced(spans, length, from, to, part);
  }

  /**
   * Merges adjacent spans that have equal marks. Returns an empty list for a text without marks.
   */
  static List<Span> coalesce(List<Span> spans) {
    List<Span> joined = new ArrayList<>();
    for (Span span : spans) {
      int last = joined.size() - 1;
      if (last >= 0 && joined.get(last).marks.equals(span.marks)) {
        joined.set(last, new Span(joined.get(last).length + span.length, span.marks));
      } else if (span.length > 0) {
        joined.add(span);
      }
    }
    boolean isMarked = joined.stream().anyMatch(span -> !span.marks.isEmpty());
    return isMarked ? List.copyOf(joined) : List.of();
  }

  /** Returns each span of a text as a map of its substring and its marks. */
  public static List<Value> toValues(String text, List<Span> spans) {
    List<Value> result = new ArrayList<>();
    int from = 0;
    for (Span span : slice(spans, text.codePointCount(0, text.length()), 0, Integer.MAX_VALUE)) {
      int to = text.offsetByCodePoints(from, span.length);
      Value part = Value.of(text.substring(from, to));
      result.add(
          Value.of(
              span.marks.isEmpty()
                  ? Map.of("insert", part)
                  : Map.of("insert", part, "attributes", Value.of(span.marks))));
      from = to;
    }
    return result;
  }

  /** Returns the canonical form of spans, which is a list of [length, marks] pairs. */
  public static Value canonical(List<Span> spans) {
    return Value.of(
        spans.stream()
            .map(span -> Value.of(List.of(Value.of((long) span.length), Value.of(span.marks))))
            .toList());
  }
}
