package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.graph.Causality;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Reads a text that one author has replaced while other authors edited the text. The replacement
 * has deleted the old characters, so the text itself is only a fragment. The replacement therefore
 * wins, and the conflict is the whole text that the other authors wrote.
 */
final class ReplacedText {
  private ReplacedText() {}

  /**
   * Returns true if a container is such a text, and its slot has a value that the text's authors
   * had not seen.
   */
  static boolean isReplaced(Container container, List<Container> slot) {
    return container instanceof TextContainer text
        && text.isClearedConcurrently()
        && slot.stream()
            .anyMatch(
                other ->
                    other != text
                        && !other.hasOnlyIncrements()
                        && other.greatest() >= 0
                        && !isSeen(text, other.greatest()));
  }

  /** Returns true if an op is one of the remaining edits of a text, or is in the past of one. */
  static boolean isSeen(TextContainer text, long op) {
    return IntStream.range(0, text.touches.size())
        .mapToLong(text.touches::op)
        .anyMatch(edit -> op == edit || text.causality.isPast(op, edit));
  }

  /** Returns the ops that inserted the characters of the whole text, in text order. */
  static LongStream characterOps(TextContainer text) {
    return Arrays.stream(
            text.ids()
                .remainingAfter(op -> text.causality.clearTakesEffect(op) && isSeen(text, op)))
        .mapToLong(text.ids()::opOf);
  }

  /** Returns the whole text, without marks. */
  static Node read(TextContainer text) {
    Map<Long, int[]> runs = new HashMap<>();
    StringBuilder whole = new StringBuilder();
    characterOps(text)
        .forEach(
            op -> {
              Causality.RunPosition found = text.causality.find(op).orElseThrow();
              int[] run =
                  runs.computeIfAbsent(
                      op - found.index(),
                      first ->
                          PurgedText.visible(
                                  PurgedText.inserted(text.causality, first, found.run().text()))
                              .codePoints()
                              .toArray());
              whole.appendCodePoint(run[found.index()]);
            });
    return Node.OfText.of(whole.toString(), List.of());
  }
}
