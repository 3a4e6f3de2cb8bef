package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.TextContainer;
import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.crdt.internal.sequence.TextIds;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Finds the characters of a step in the current text. All arguments are indexes as the step's
 * author saw them.
 */
interface TextPositions {
  /** Returns the current index of a character after the step, or -1 if the character is deleted. */
  int currentIndex(int indexAfter);

  /** Returns the length of the text before the step. */
  default int lengthBefore(int snapshotLength) {
    return snapshotLength;
  }

  /** Returns the index of a remaining character in the snapshot before the step, or -1. */
  default int sourceOfKept(int indexBefore, int indexAfter) {
    return indexBefore;
  }

  /**
   * Returns the index of the n-th deleted character in the snapshot before the step, or -1 if the
   * character must not return.
   */
  default int sourceOfDeleted(int indexBefore, int n) {
    return indexBefore;
  }

  /**
   * Moves the current index for the n-th deleted character behind the characters that others have
   * typed before that character.
   */
  default int skipOthers(int index, int indexAfter, int n) {
    return index;
  }

  /**
   * Aligns the text after a step with a copy of the whole text, whose characters have new ids.
   * Characters that preserved edits have typed into the copy never match.
   */
  static TextPositions inCopy(OtherEdits others, Node.OfText after, TextContainer copy) {
    int[] characters = ((Node.OfText) copy.node()).text().codePoints().toArray();
    TextIds ids = copy.ids();
    IntList visible = ids.visibleIds();
    int[] indexes =
        IntStream.range(0, characters.length)
            .filter(
                i ->
                    visible.get(i) < ids.startLength()
                        || !others.isPreserved(ids.opOf(visible.get(i))))
            .toArray();
    int[] matches =
        Alignment.matchCodePoints(
            after.text(),
            new String(
                Arrays.stream(indexes).map(i -> characters[i]).toArray(), 0, indexes.length));
    return index -> index >= matches.length || matches[index] < 0 ? -1 : indexes[matches[index]];
  }
}
