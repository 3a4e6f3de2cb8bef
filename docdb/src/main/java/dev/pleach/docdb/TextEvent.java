package dev.pleach.docdb;

import dev.pleach.crdt.Patch;
import java.util.List;

/** A version of a {@linkplain Collection#watchText watched text}. Immutable. */
public interface TextEvent {
  /** Returns the version, which starts at 0, grows by 1, and is valid only for its watch. */
  long version();

  /**
   * Returns the changes since the previous event, or since the empty text for the first event. Each
   * change is a {@link Patch.SpliceText} or a {@link Patch.MarkText}, in UTF-16 code units. If the
   * listener is 1,024 events behind, one event combines the further changes of other writers, and
   * its patches can come from a comparison of words.
   */
  List<Patch> patches();

  /** Returns true if this version is the result of one {@link TextWatch#edit} of the same watch. */
  boolean isOwnEdit();

  /**
   * Returns true if the document exists. The text is empty if the document or the text is missing.
   */
  boolean documentExists();

  /** Returns the whole text, in time that grows with its length. */
  String text();

  /** Returns the whole text with its marks, like {@link Collection#spans}. */
  List<Document> spans();
}
