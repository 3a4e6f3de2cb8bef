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
 * Performs the three-way merge of {@link Redo} for a text or string, by inserting, deleting and
 * marking characters.
 */
final class TextRedo {
  private final int[] letters;
  private final int[] toOwn;
  private final int[] toNow;
  private final int nowLength;
  private final List<Map<String, Value>> baseMarks;
  private final List<Map<String, Value>> ownMarks;

  /**
   * The marks to write for the part of the text that has been processed. A null value removes a
   * mark.
   */
  private final List<Span> marks = new ArrayList<>();

  private int length;

  TextRedo(Node base, Node own, Node now) {
    letters = text(own).codePoints().toArray();
    toOwn = Alignment.letters(text(base), text(own));
    toNow = Alignment.letters(text(base), text(now));
    nowLength = text(now).codePointCount(0, text(now).length());
    baseMarks = marks(base, toOwn.length);
    ownMarks = marks(own, letters.length);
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
    int passed = 0; // processed characters of the current text
    int typed = 0; // the first unprocessed local character
    int last = -1; // the last base character that the local text retains
    int[] nextOwn = following(toOwn, letters.length);
    int[] nextNow = following(toNow, nowLength);
    for (int i = 0; i <= toOwn.length; i++) {
      if (i == last + 1 && typed < nextOwn[i]) {
        if (last >= 0 && toNow[last] < 0) {
          pass(nextNow[i] - passed, Map.of(), Map.of());
          passed = nextNow[i];
        }
        type(text, typed, nextOwn[i], last);
      }
      if (i < toOwn.length && toNow[i] >= 0) {
        pass(toNow[i] - passed, Map.of(), Map.of());
        passed = toNow[i] + 1;
        if (toOwn[i] >= 0) {
          pass(1, baseMarks.get(i), ownMarks.get(toOwn[i]));
        } else {
          text.emit(ref -> Op.delete(OpKind.DELETE, ref, length, 1));
        }
      }
      if (i < toOwn.length && toOwn[i] >= 0) {
        last = i;
        typed = toOwn[i] + 1;
      }
    }
    NodeCopy.mark(text, marks);
  }

  /**
   * Returns, for each index, the first match at or after the index, or {@code end} if there is
   * none.
   */
  private static int[] following(int[] partners, int end) {
    int[] next = new int[partners.length + 1];
    next[partners.length] = end;
    for (int i = partners.length - 1; i >= 0; i--) {
      next[i] = partners[i] >= 0 ? partners[i] : next[i + 1];
    }
    return next;
  }

  /**
   * Inserts local characters. Marks that already cover the position are not written again,
   * regardless of their author.
   */
  private void type(Target text, int from, int to, int behind) {
    NodeCopy.type(text, length, new String(letters, from, to - from));
    Map<String, Value> over = new TreeMap<>();
    if (behind >= 0 && toNow[behind] >= 0) {
      Map<String, Value> next = behind + 1 < toOwn.length ? baseMarks.get(behind + 1) : Map.of();
      baseMarks
          .get(behind)
          .forEach(
              (name, value) -> {
                if (Span.grows(name) || value.equals(next.get(name))) {
                  over.put(name, value);
                }
              });
    }
    for (int i = from; i < to; i++) {
      pass(1, over, ownMarks.get(i));
    }
  }

  /** Advances over characters whose marks must change from {@code before} to {@code after}. */
  private void pass(int count, Map<String, Value> before, Map<String, Value> after) {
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
