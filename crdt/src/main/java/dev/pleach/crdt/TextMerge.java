package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Performs the three-way merge of {@link ThreeWayMerge} for a text or string, by inserting,
 * deleting and marking characters.
 */
final class TextMerge {
  private final int[] codePoints;
  private final int[] baseToLocal;
  private final int[] baseToCurrent;
  private final int currentLength;
  private final List<Map<String, Value>> baseMarks;
  private final List<Map<String, Value>> localMarks;

  /**
   * The marks to write for the part of the text that has been processed. A null value removes a
   * mark.
   */
  private final List<Span> marks = new ArrayList<>();

  private int length;

  TextMerge(Node base, Node local, Node current) {
    codePoints = text(local).codePoints().toArray();
    baseToLocal = Alignment.matchCodePoints(text(base), text(local));
    baseToCurrent = Alignment.matchCodePoints(text(base), text(current));
    currentLength = text(current).codePointCount(0, text(current).length());
    baseMarks = marks(base, baseToLocal.length);
    localMarks = marks(local, codePoints.length);
  }

  private static String text(Node node) {
    return ((Value.Text) node.value()).value();
  }

  static List<Map<String, Value>> marks(Node node, int length) {
    List<Map<String, Value>> marks = new ArrayList<>(Collections.nCopies(length, Map.of()));
    int at = 0;
    for (Span span : node.spans()) {
      for (int i = 0; i < span.length(); i++) {
        marks.set(at++, span.marks());
      }
    }
    return marks;
  }

  /**
   * Writes the ops. An insertion goes directly after the character that precedes it. If another
   * author has deleted that character, the insertion goes before the next remaining character.
   * Marks are written last, so that no character inherits them unintentionally.
   */
  void write(Target text) {
    int currentIndex = 0; // processed characters of the current text
    int localIndex = 0; // the first unprocessed local character
    int last = -1; // the last base character that the local text retains
    int[] nextLocal = nextMatches(baseToLocal, codePoints.length);
    int[] nextCurrent = nextMatches(baseToCurrent, currentLength);
    for (int i = 0; i <= baseToLocal.length; i++) {
      if (i == last + 1 && localIndex < nextLocal[i]) {
        if (last >= 0 && baseToCurrent[last] < 0) {
          advance(nextCurrent[i] - currentIndex, Map.of(), Map.of());
          currentIndex = nextCurrent[i];
        }
        insert(text, localIndex, nextLocal[i], last);
      }
      if (i < baseToLocal.length && baseToCurrent[i] >= 0) {
        advance(baseToCurrent[i] - currentIndex, Map.of(), Map.of());
        currentIndex = baseToCurrent[i] + 1;
        if (baseToLocal[i] >= 0) {
          advance(1, baseMarks.get(i), localMarks.get(baseToLocal[i]));
        } else {
          text.emit(ref -> Op.delete(OpKind.DELETE, ref, length, 1));
        }
      }
      if (i < baseToLocal.length && baseToLocal[i] >= 0) {
        last = i;
        localIndex = baseToLocal[i] + 1;
      }
    }
    SnapshotWriter.writeMarks(text, marks);
  }

  /**
   * Returns, for each index, the first match at or after the index, or {@code end} if there is
   * none.
   */
  private static int[] nextMatches(int[] matches, int end) {
    int[] next = new int[matches.length + 1];
    next[matches.length] = end;
    for (int i = matches.length - 1; i >= 0; i--) {
      next[i] = matches[i] >= 0 ? matches[i] : next[i + 1];
    }
    return next;
  }

  /**
   * Inserts local characters. Marks that already cover the position are not written again,
   * regardless of their author.
   */
  private void insert(Target text, int from, int to, int preceding) {
    SnapshotWriter.insertText(text, length, new String(codePoints, from, to - from));
    Map<String, Value> coveringMarks = new TreeMap<>();
    if (preceding >= 0 && baseToCurrent[preceding] >= 0) {
      Map<String, Value> next =
          preceding + 1 < baseToLocal.length ? baseMarks.get(preceding + 1) : Map.of();
      baseMarks
          .get(preceding)
          .forEach(
              (name, value) -> {
                if (Span.expands(name) || value.equals(next.get(name))) {
                  coveringMarks.put(name, value);
                }
              });
    }
    for (int i = from; i < to; i++) {
      advance(1, coveringMarks, localMarks.get(i));
    }
  }

  /** Advances over characters whose marks must change from {@code before} to {@code after}. */
  private void advance(int count, Map<String, Value> before, Map<String, Value> after) {
    if (count == 0) {
      return;
    }
    SortedMap<String, Value> changed = new TreeMap<>(Value.KEY_ORDER);
    before.keySet().forEach(name -> changed.put(name, Value.NULL));
    changed.putAll(after);
    before.forEach(changed::remove);
    int last = marks.size() - 1;
    if (last >= 0 && marks.get(last).marks().equals(changed)) {
      marks.set(last, new Span(marks.get(last).length() + count, changed));
    } else {
      marks.add(new Span(count, changed));
    }
    length += count;
  }
}
