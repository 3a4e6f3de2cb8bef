package dev.pleach.crdt;

import dev.pleach.dag.Digest;
import java.util.Optional;

/**
 * A position in a text that stays directly after one character while other authors edit the text.
 * If the character is deleted, the cursor stays at the former position of the character. Immutable.
 * A cursor denotes the same position on every replica.
 *
 * @param letter the op that inserted the character or wrote the string that contains it, or an
 *     empty optional for the start of the text
 * @param index the index of the character in the written string, or 0 if the character was inserted
 *     by a text edit
 */
public record TextCursor(Optional<OpRef> letter, int index) {
  /** The cursor at the start of a text. */
  public static final TextCursor START = new TextCursor(Optional.empty(), 0);

  /**
   * Parses the output of {@link #toString}.
   *
   * @throws IllegalArgumentException if the string is not a cursor
   */
  public static TextCursor parse(String text) {
    if (text.equals("start")) {
      return START;
    }
    String[] parts = text.split("/", -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException("'" + text + "' is not a cursor");
    }
    try {
      OpRef letter = OpRef.of(Digest.parse(parts[0]), Integer.parseInt(parts[1]));
      return new TextCursor(Optional.of(letter), Integer.parseInt(parts[2]));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + text + "' is not a cursor", e);
    }
  }

  /** Returns a short string from which other replicas can restore the cursor. */
  @Override
  public String toString() {
    return letter
        .map(op -> op.block().map(Digest::hex).orElse("") + "/" + op.number() + "/" + index)
        .orElse("start");
  }
}
