package dev.pleach.crdt.internal.sequence;

import com.google.common.collect.ImmutableSortedMap;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Merges the marks of a text, such as bold, links and comments (Litt, Lim, Kleppmann, van
 * Hardenberg: Peritext, CSCW 2022). A mark is anchored to two characters, so it keeps its position
 * while other authors type. If several marks with the same name cover a character, the mark with
 * the greatest order key wins. A mark whose value is null removes the other marks.
 */
public final class Marks {
  /**
   * The maximum number of mark names that are visible on one character. If there are more, the
   * first names in key order are visible.
   */
  public static final int VISIBLE_MAX = 32;

  /** The anchor for the end of the text, which is used by marks that expand. */
  private static final int END = -1;

  /**
   * A mark that starts at the character {@code from}. An expanding mark ends before the character
   * {@code to}, and any other mark includes that character.
   */
  private record Mark(
      long op, String name, Value value, int from, int to, boolean expands, boolean isPurged) {}

  private final Causality causality;
  private final TextIds ids;
  private final List<Mark> marks = new ArrayList<>();

  public Marks(Causality causality, TextIds ids) {
    this.causality = causality;
    this.ids = ids;
  }

  public Marks copy(Causality newCausality, TextIds newIds) {
    Marks copy = new Marks(newCausality, newIds);
    copy.marks.addAll(marks);
    return copy;
  }

  /**
   * Adds a mark whose value is the list [name, value]. An op with any other value or with an empty
   * range has no effect.
   */
  public void add(long op, Op run) {
    int length = ids.lengthAt(op);
    int end = (int) Math.min(length, (long) run.position() + run.length());
    boolean isPair =
        run.values().get(0) instanceof Value.ListValue pair
            && pair.values().size() == 2
            && pair.values().get(0).kind() == Value.Kind.TEXT;
    if (isPair && run.position() < end) {
      List<Value> pair = ((Value.ListValue) run.values().get(0)).values();
      String name = ((Value.Text) pair.get(0)).value();
      int next = end < length ? ids.idAt(op, end) : END;
      boolean isPurged = causality.purges().isBlank(op);
      // Adjacent removals must also cover a character that is typed between them.
      boolean expands =
          Span.expands(name)
              || (!isPurged && pair.get(1).equals(Value.NULL) && causality.followsCurrentRules(op));
      int to = expands ? next : ids.idAt(op, end - 1);
      Value value =
          isPurged && causality.purges().marksValues() ? DocumentState.PURGED_VALUE : pair.get(1);
      marks.add(new Mark(op, name, value, ids.idAt(op, run.position()), to, expands, isPurged));
    }
  }

  /** Returns the current marks of the characters. */
  public List<Span> spans(int length) {
    return spans(length, false);
  }

  /**
   * Returns, for each character, the marks that would cover a character inserted directly after it.
   */
  public List<Span> insertionSpans(int length) {
    return spans(length, true);
  }

  /**
   * Reports the ops of the marks that win on some character, or would win on a character inserted
   * after one.
   */
  public void forEachEffective(int length, LongConsumer action) {
    for (boolean isForInsertion : new boolean[] {false, true}) {
      for (TreeMap<Integer, Value> winners :
          assignAll(length, isForInsertion, mark -> Value.of(mark.op)).values()) {
        for (Value winner : winners.values()) {
          if (winner instanceof Value.Int op) {
            action.accept(op.int64());
          }
        }
      }
    }
  }

  /** Returns true if a mark whose value is purged wins on some character. */
  public boolean lacksPurged(int length) {
    return assignAll(length, false, mark -> Value.of(mark.isPurged)).values().stream()
        .anyMatch(winners -> winners.containsValue(Value.of(true)));
  }

  private List<Span> spans(int length, boolean isForInsertion) {
    return spans(assignAll(length, isForInsertion, Mark::value), length);
  }

  /** Returns, for each name, the ranges on which each mark wins. */
  private Map<String, TreeMap<Integer, Value>> assignAll(
      int length, boolean isForInsertion, Function<Mark, Value> valueOf) {
    Map<String, TreeMap<Integer, Value>> byName = new HashMap<>();
    marks.sort((left, right) -> causality.compare(left.op, right.op));
    for (Mark mark : marks) {
      int from = ids.indexOf(mark.from);
      int to = mark.to == END ? length : end(mark, isForInsertion);
      if (from < to) {
        assignRange(
            byName.computeIfAbsent(mark.name, name -> new TreeMap<>()),
            from,
            to,
            valueOf.apply(mark));
      }
    }
    return byName;
  }

  /**
   * Returns the end index of a mark. If the last character of the mark was deleted, text that is
   * inserted before the deleted character is covered by the mark.
   */
  private int end(Mark mark, boolean isForInsertion) {
    return mark.expands || isForInsertion ? ids.indexOf(mark.to) : ids.indexAfter(mark.to);
  }

  /** Assigns a value to a range. Each map entry applies from its key up to the next key. */
  private static void assignRange(TreeMap<Integer, Value> values, int from, int to, Value value) {
    Map.Entry<Integer, Value> last = values.floorEntry(to);
    Value after = last == null ? Value.NULL : last.getValue();
    // Remove the keys one by one, because in a browser clear() on a submap removes more than the
    // submap (TeaVM 0.16).
    List.copyOf(values.subMap(from, true, to, true).keySet()).forEach(values::remove);
    values.put(from, value);
    values.put(to, after);
  }

  private static List<Span> spans(Map<String, TreeMap<Integer, Value>> byName, int length) {
    SortedMap<Integer, Map<String, Value>> changes = new TreeMap<>();
    changes.put(length, Map.of());
    byName.forEach(
        (name, values) ->
            values.forEach(
                (at, value) -> {
                  if (at < length) {
                    changes.computeIfAbsent(at, i -> new HashMap<>()).put(name, value);
                  }
                }));
    List<Span> spans = new ArrayList<>();
    SortedMap<String, Value> active = new TreeMap<>(Value.KEY_ORDER);
    int start = 0;
    for (Map.Entry<Integer, Map<String, Value>> change : changes.entrySet()) {
      spans.add(new Span(change.getKey() - start, firstVisible(active)));
      start = change.getKey();
      active.putAll(change.getValue());
      change.getValue().forEach((name, value) -> active.remove(name, Value.NULL));
    }
    return Span.coalesce(spans);
  }

  /**
   * Returns a compact copy of the first visible marks. Nested marks produce many large maps, so
   * spare capacity would be expensive.
   */
  private static SortedMap<String, Value> firstVisible(SortedMap<String, Value> active) {
    Optional<String> next = active.keySet().stream().skip(VISIBLE_MAX).findFirst();
    return ImmutableSortedMap.copyOfSorted(next.map(active::headMap).orElse(active));
  }
}
