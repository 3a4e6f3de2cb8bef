package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Performs the merge of {@link Undo} for a text or string. Characters are matched by their ids, so
 * a character of another author is never mistaken for an equal local character. The characters of a
 * text that was restored entirely are matched by content.
 */
final class TextUndo {
  private final Since since;
  private final Optional<Letters> letters;
  private final Side after;
  private final Side before;
  private final Side now;

  /**
   * For each character after the step, its index before the step, or -1. The next field contains
   * its current index.
   */
  private final int[] toBefore;

  private final int[] toNow;

  /** The ids of the characters before the step. The array is empty if the ids are unknown. */
  private final int[] idsBefore;

  /** Null values that remove every mark that an inserted character might inherit. */
  private final SortedMap<String, Value> unmarked = new TreeMap<>(Value.KEY_ORDER);

  /** The marks to write for the part of the text that has been processed. */
  private final List<Span> marks = new ArrayList<>();

  private int length;

  private record Side(String text, int[] letters, List<Map<String, Value>> marks) {
    static Side of(Node node) {
      String text = ((Value.Text) node.value()).value();
      int[] letters = text.codePoints().toArray();
      return new Side(text, letters, TextRedo.marks(node, letters.length));
    }

    int size() {
      return letters.length;
    }

    String at(int[] indexes) {
      return new String(Arrays.stream(indexes).map(i -> letters[i]).toArray(), 0, indexes.length);
    }
  }

  TextUndo(Since since, Node afterStep, Node beforeStep, Node text) {
    this.since = since;
    after = Side.of(afterStep);
    before = Side.of(beforeStep);
    now = Side.of(text);
    letters = since.letters(text);
    int[] idsNow = ids(op -> true, now);
    int[] idsAfter = ids(since::isKnown, after);
    int[] idsOld = ids(since::isBefore, before);
    // A text that was restored entirely has no op of the step in its history.
    boolean hasPast =
        idsNow.length == now.size()
            && idsAfter.length == after.size()
            && idsOld.length == before.size()
            && (after.text.equals(before.text) || !Arrays.equals(idsAfter, idsOld));
    idsBefore = hasPast ? idsOld : new int[0];
    toBefore = hasPast ? same(idsAfter, idsOld) : Alignment.letters(after.text, before.text);
    toNow = hasPast ? withCopies(idsAfter, idsNow) : Alignment.none(after.size());
    findAlike(i -> i < idsNow.length && since.isOfOthers(letters.orElseThrow().op(idsNow[i])));
    Optional<Node.OfText> typedInto =
        text instanceof Node.OfRegister string ? string.text() : Optional.of((Node.OfText) text);
    typedInto.stream()
        .flatMap(one -> Stream.concat(one.spans().stream(), one.behind().stream()))
        .forEach(span -> span.marks().keySet().forEach(name -> unmarked.put(name, Value.NULL)));
  }

  /**
   * Returns the ids of the characters that remain after the matching ops, or an empty array if
   * their number differs from the length of the given version.
   */
  private int[] ids(LongPredicate ops, Side side) {
    return letters
        .map(all -> all.ids(ops))
        .filter(ids -> ids.length == side.size())
        .orElse(new int[0]);
  }

  /** Matches ids like {@link #same}, but also matches a restored character with its original. */
  private int[] withCopies(int[] from, int[] to) {
    int[] partners = same(from, to);
    Map<Long, Integer> missing = new HashMap<>();
    for (int i : ListRedo.single(partners)) {
      missing.put(original(from[i]), i);
    }
    if (missing.isEmpty()) {
      return partners;
    }
    for (int j : ListRedo.single(Alignment.inverse(partners, to.length))) {
      Integer index = missing.get(original(to[j]));
      if (index != null) {
        partners[index] = j;
      }
    }
    return Alignment.ascending(partners);
  }

  private long original(int id) {
    return since.original(letters.orElseThrow().fingerprint(id));
  }

  private static int[] same(int[] from, int[] to) {
    int ids = IntStream.concat(Arrays.stream(from), Arrays.stream(to)).max().orElse(-1) + 1;
    int[] indexes = Alignment.inverse(to, ids);
    return Arrays.stream(from).map(id -> indexes[id]).toArray();
  }

  /** Matches the unmatched characters between two matched characters by content. */
  private void findAlike(IntPredicate isOfOthers) {
    int from = 0;
    int fromNow = 0;
    for (int i = 0; i <= toNow.length; i++) {
      int index = i < toNow.length ? toNow[i] : now.size();
      if (index < 0) {
        continue;
      }
      if (from < i && fromNow < index) {
        int[] missing = IntStream.range(from, i).toArray();
        int[] own = IntStream.range(fromNow, index).filter(isOfOthers.negate()).toArray();
        int[] alike = Alignment.letters(after.at(missing), now.at(own));
        for (int k = 0; k < alike.length; k++) {
          toNow[from + k] = alike[k] < 0 ? -1 : own[alike[k]];
        }
      }
      from = i + 1;
      fromNow = index + 1;
    }
  }

  /**
   * Writes the ops. A restored character goes directly after the nearest preceding character that
   * still exists. Marks are written last.
   */
  void write(Target text) {
    Map<Integer, List<Integer>> behind = new HashMap<>();
    int[] fromBefore = Alignment.inverse(toBefore, before.size());
    for (int i = 0, last = -1; i < fromBefore.length; i++) {
      if (fromBefore[i] < 0) {
        behind.computeIfAbsent(last, any -> new ArrayList<>()).add(i);
      } else if (toNow[fromBefore[i]] >= 0) {
        last = toNow[fromBefore[i]];
      }
    }
    int[] fromNow = Alignment.inverse(toNow, now.size());
    type(text, behind.getOrDefault(-1, List.of()));
    int deleted = 0;
    for (int i = 0; i < fromNow.length; i++) {
      if (fromNow[i] >= 0 && toBefore[fromNow[i]] < 0) {
        deleted++;
        continue;
      }
      delete(text, deleted);
      deleted = 0;
      pass(fromNow[i] < 0 ? Map.of() : marksBack(fromNow[i]));
      type(text, behind.getOrDefault(i, List.of()));
    }
    delete(text, deleted);
    NodeCopy.mark(text, marks);
  }

  private void delete(Target text, int count) {
    for (int left = count; left > 0; left -= NodeCopy.LETTERS_MAX) {
      int part = Math.min(left, NodeCopy.LETTERS_MAX);
      text.emit(ref -> Op.delete(OpKind.DELETE, ref, length, part));
    }
  }

  private void type(Target text, List<Integer> indexes) {
    for (int done = 0; done < indexes.size(); done += NodeCopy.LETTERS_MAX) {
      int[] run =
          indexes.subList(done, Math.min(indexes.size(), done + NodeCopy.LETTERS_MAX)).stream()
              .mapToInt(index -> index)
              .toArray();
      OpWriter.Name first = text.emit(ref -> Op.insertText(ref, length, before.at(run)));
      for (int k = 0; k < run.length; k++) {
        if (idsBefore.length > 0) {
          since.copy(first.plus(k), original(idsBefore[run[k]]));
        }
        Map<String, Value> all = new TreeMap<>(unmarked);
        all.putAll(before.marks.get(run[k]));
        pass(all);
      }
    }
  }

  /**
   * Returns the previous values of the marks of a character that the step changed and that have not
   * been changed since.
   */
  private Map<String, Value> marksBack(int index) {
    Map<String, Value> left = after.marks.get(index);
    Map<String, Value> old = before.marks.get(toBefore[index]);
    if (left.equals(old)) {
      return Map.of();
    }
    Map<String, Value> shown = now.marks.get(toNow[index]);
    Map<String, Value> back = new HashMap<>();
    Stream.concat(left.keySet().stream(), old.keySet().stream())
        .filter(name -> !Objects.equals(left.get(name), old.get(name)))
        .filter(name -> Objects.equals(left.get(name), shown.get(name)))
        .forEach(name -> back.put(name, old.getOrDefault(name, Value.NULL)));
    return back;
  }

  /** Advances over one character that must get the given marks. A null value removes a mark. */
  private void pass(Map<String, Value> changed) {
    int last = marks.size() - 1;
    if (last >= 0 && marks.get(last).marks().equals(changed)) {
      marks.set(last, new Span(marks.get(last).length() + 1, marks.get(last).marks()));
    } else {
      SortedMap<String, Value> sorted = new TreeMap<>(Value.KEY_ORDER);
      sorted.putAll(changed);
      marks.add(new Span(1, sorted));
    }
    length++;
  }
}
