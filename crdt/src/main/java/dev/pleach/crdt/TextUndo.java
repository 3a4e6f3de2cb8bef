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
 * Performs the merge of {@link UndoMerge} for a text or string. Characters are matched by their
 * ids, so a character of another author is never mistaken for an equal local character. The
 * characters of a text that was restored entirely are matched by content.
 */
final class TextUndo {
  private final UndoContext context;
  private final Optional<TextCharacters> characters;
  private final TextVersion after;
  private final TextVersion before;
  private final TextVersion current;

  /**
   * For each character after the step, its index before the step, or -1. The next field contains
   * its current index.
   */
  private final int[] toBefore;

  private final int[] toCurrent;

  /** The ids of the characters before the step. The array is empty if the ids are unknown. */
  private final int[] idsBefore;

  private final int[] idsCurrent;

  /** Null values that remove every mark that an inserted character might inherit. */
  private final SortedMap<String, Value> unmarked = new TreeMap<>(Value.KEY_ORDER);

  /** The marks to write for the part of the text that has been processed. */
  private final List<Span> marks = new ArrayList<>();

  private int length;

  private record TextVersion(String text, int[] characters, List<Map<String, Value>> marks) {
    static TextVersion of(Node node) {
      String text = ((Value.Text) node.value()).value();
      int[] characters = text.codePoints().toArray();
      return new TextVersion(text, characters, TextMerge.marks(node, characters.length));
    }

    int size() {
      return characters.length;
    }

    String at(int[] indexes) {
      return new String(
          Arrays.stream(indexes).map(i -> characters[i]).toArray(), 0, indexes.length);
    }
  }

  TextUndo(UndoContext context, Node afterStep, Node beforeStep, Node text) {
    this.context = context;
    after = TextVersion.of(afterStep);
    before = TextVersion.of(beforeStep);
    current = TextVersion.of(text);
    characters = context.characters(text);
    idsCurrent = ids(op -> true, current);
    int[] idsAfter = ids(context::isInOrBeforeStep, after);
    int[] idsOld = ids(context::isBeforeStep, before);
    // A text that was restored entirely has no op of the step in its history.
    boolean hasHistory =
        idsCurrent.length == current.size()
            && idsAfter.length == after.size()
            && idsOld.length == before.size()
            && (after.text.equals(before.text) || !Arrays.equals(idsAfter, idsOld));
    idsBefore = hasHistory ? idsOld : new int[0];
    toBefore =
        hasHistory
            ? matchByIds(idsAfter, idsOld)
            : Alignment.matchCodePoints(after.text, before.text);
    toCurrent =
        hasHistory ? matchIncludingCopies(idsAfter, idsCurrent) : Alignment.noMatches(after.size());
    matchGapsByContent(
        i ->
            i < idsCurrent.length
                && context.isUnseenRemoteOp(characters.orElseThrow().op(idsCurrent[i])));
    Optional<Node.OfText> editedText =
        text instanceof Node.OfRegister string ? string.text() : Optional.of((Node.OfText) text);
    editedText.stream()
        .flatMap(one -> one.marks().all().stream())
        .forEach(span -> span.marks().keySet().forEach(name -> unmarked.put(name, Value.NULL)));
  }

  /**
   * Returns the ids of the characters that remain after the matching ops, or an empty array if
   * their number differs from the length of the given version.
   */
  private int[] ids(LongPredicate ops, TextVersion version) {
    return characters
        .map(all -> all.ids(ops))
        .filter(ids -> ids.length == version.size())
        .orElse(new int[0]);
  }

  /**
   * Matches ids like {@link #matchByIds}, but also matches a restored character with its original.
   */
  private int[] matchIncludingCopies(int[] from, int[] to) {
    int[] matches = matchByIds(from, to);
    Map<Long, Integer> missing = new HashMap<>();
    for (int i : ListMerge.unmatchedIndexes(matches)) {
      missing.put(original(from[i]), i);
    }
    if (missing.isEmpty()) {
      return matches;
    }
    for (int j : ListMerge.unmatchedIndexes(Alignment.inverse(matches, to.length))) {
      Integer index = missing.get(original(to[j]));
      if (index != null) {
        matches[index] = j;
      }
    }
    return Alignment.longestIncreasing(matches);
  }

  private long original(int id) {
    return context.original(characters.orElseThrow().fingerprint(id));
  }

  private static int[] matchByIds(int[] from, int[] to) {
    int ids = IntStream.concat(Arrays.stream(from), Arrays.stream(to)).max().orElse(-1) + 1;
    int[] indexes = Alignment.inverse(to, ids);
    return Arrays.stream(from).map(id -> indexes[id]).toArray();
  }

  /** Matches the unmatched characters between two matched characters by content. */
  private void matchGapsByContent(IntPredicate isRemote) {
    int from = 0;
    int fromCurrent = 0;
    for (int i = 0; i <= toCurrent.length; i++) {
      int index = i < toCurrent.length ? toCurrent[i] : current.size();
      if (index < 0) {
        continue;
      }
      if (from < i && fromCurrent < index) {
        int[] missing = IntStream.range(from, i).toArray();
        int[] local = IntStream.range(fromCurrent, index).filter(isRemote.negate()).toArray();
        int[] contentMatches = Alignment.matchCodePoints(after.at(missing), current.at(local));
        for (int k = 0; k < contentMatches.length; k++) {
          toCurrent[from + k] = contentMatches[k] < 0 ? -1 : local[contentMatches[k]];
        }
      }
      from = i + 1;
      fromCurrent = index + 1;
    }
  }

  /** Writes the ops. Marks are written last. */
  void write(Target text) {
    Map<Integer, List<Integer>> restoredAfter = placeRestored();
    int[] fromCurrent = Alignment.inverse(toCurrent, current.size());
    insert(text, restoredAfter.getOrDefault(-1, List.of()));
    int deleted = 0;
    for (int i = 0; i < fromCurrent.length; i++) {
      if (fromCurrent[i] >= 0 && toBefore[fromCurrent[i]] < 0) {
        deleted++;
        continue;
      }
      delete(text, deleted);
      deleted = 0;
      advance(fromCurrent[i] < 0 ? Map.of() : revertedMarks(fromCurrent[i]));
      insert(text, restoredAfter.getOrDefault(i, List.of()));
    }
    delete(text, deleted);
    SnapshotWriter.writeMarks(text, marks);
  }

  /**
   * Returns the characters to restore, by the current index that they follow. A character goes
   * after the nearest preceding character that still exists, and after the characters that were
   * concurrently typed between the two.
   */
  private Map<Integer, List<Integer>> placeRestored() {
    Map<Integer, List<Integer>> restoredAfter = new HashMap<>();
    int[] fromBefore = Alignment.inverse(toBefore, before.size());
    int[] fromCurrent = Alignment.inverse(toCurrent, current.size());
    int last = -1;
    int next = 0;
    for (int i = 0; i < fromBefore.length; i++) {
      if (fromBefore[i] < 0) {
        int formerIndex =
            idsBefore.length == 0 ? 0 : characters.orElseThrow().indexAfter(idsBefore[i]);
        for (;
            next < formerIndex && (fromCurrent[next] < 0 || toBefore[fromCurrent[next]] < 0);
            next++) {
          last = context.isConcurrent(characters.orElseThrow().op(idsCurrent[next])) ? next : last;
        }
        restoredAfter.computeIfAbsent(last, any -> new ArrayList<>()).add(i);
      } else if (toCurrent[fromBefore[i]] >= 0) {
        last = toCurrent[fromBefore[i]];
        next = last + 1;
      }
    }
    return restoredAfter;
  }

  /**
   * Undoes a step that has only typed characters that are all still visible, without comparing the
   * texts. Returns false for any other step.
   */
  static boolean tryDeleteTyped(
      UndoContext context, Node after, Node before, Node current, Target text) {
    int count =
        after.asText().orElseThrow().rope().length()
            - before.asText().orElseThrow().rope().length();
    int[] indexes =
        context
            .characters(current)
            .map(all -> all.visibleIndexes(context.typedOps()))
            .orElse(new int[0]);
    if (count == 0 || indexes.length != count) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      int index = indexes[i] - i;
      text.emit(ref -> Op.delete(OpKind.DELETE, ref, index, 1));
    }
    return true;
  }

  private void delete(Target text, int count) {
    for (int left = count; left > 0; left -= SnapshotWriter.CODE_POINTS_MAX) {
      int part = Math.min(left, SnapshotWriter.CODE_POINTS_MAX);
      text.emit(ref -> Op.delete(OpKind.DELETE, ref, length, part));
    }
  }

  private void insert(Target text, List<Integer> indexes) {
    for (int done = 0; done < indexes.size(); done += SnapshotWriter.CODE_POINTS_MAX) {
      int[] run =
          indexes
              .subList(done, Math.min(indexes.size(), done + SnapshotWriter.CODE_POINTS_MAX))
              .stream()
              .mapToInt(index -> index)
              .toArray();
      OpWriter.OpId first = text.emit(ref -> Op.insertText(ref, length, before.at(run)));
      for (int k = 0; k < run.length; k++) {
        if (idsBefore.length > 0) {
          context.recordCopy(first.plus(k), original(idsBefore[run[k]]));
        }
        Map<String, Value> all = new TreeMap<>(unmarked);
        all.putAll(before.marks.get(run[k]));
        advance(all);
      }
    }
  }

  /**
   * Returns the previous values of the marks of a character that the step changed and that have not
   * been changed since.
   */
  private Map<String, Value> revertedMarks(int index) {
    Map<String, Value> left = after.marks.get(index);
    Map<String, Value> old = before.marks.get(toBefore[index]);
    if (left.equals(old)) {
      return Map.of();
    }
    Map<String, Value> currentMarks = current.marks.get(toCurrent[index]);
    Map<String, Value> reverted = new HashMap<>();
    Stream.concat(left.keySet().stream(), old.keySet().stream())
        .filter(name -> !Objects.equals(left.get(name), old.get(name)))
        .filter(name -> Objects.equals(left.get(name), currentMarks.get(name)))
        .forEach(name -> reverted.put(name, old.getOrDefault(name, Value.NULL)));
    return reverted;
  }

  /** Advances over one character that must get the given marks. A null value removes a mark. */
  private void advance(Map<String, Value> changed) {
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
