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
public record Span(int length, SortedMap<String, Value> marks) implements PersistentList.Item {

  public static final SortedMap<String, Value> NONE =
      Collections.unmodifiableSortedMap(new TreeMap<>(Value.KEY_ORDER));

  /**
   * Returns true if a mark with this name expands, which means that characters typed at its end
   * inherit the mark.
   */
  public static boolean expands(String name) {
    return !isAnnotation(name) && !appliesToLine(name);
  }

  /** Returns true for links, and for names with a colon, such as those of comments. */
  public static boolean isAnnotation(String name) {
    return name.equals("link") || name.indexOf(':') >= 0;
  }

  public static boolean appliesToLine(String name) {
    return LINE_MARKS.contains(name);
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

  @Override
  public int weight(PersistentList.Measure measure) {
    return length;
  }

  /** Merges adjacent spans that have equal marks. The result is mutable. */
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
    return joined;
  }

  /** Returns each span of a text as a map of its substring and its marks. */
  public static List<Value> toValues(String text, List<Span> spans) {
    List<Value> result = new ArrayList<>();
    int from = 0;
    for (Span span :
        spans.isEmpty() && !text.isEmpty()
            ? List.of(new Span(text.codePointCount(0, text.length()), NONE))
            : spans) {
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
