package dev.pleach.files;

import java.util.List;

/**
 * What became of the documents of a file.
 *
 * @param inserted were not there
 * @param unchanged were there with the same fields
 * @param replaced by {@link Existing#REPLACE}
 * @param skipped by {@link Existing#SKIP}
 * @param withoutId got an {@code _id}, so the same file would add them again
 * @param attached texts and bytes that were too long for documents, and became attachments
 * @param refused could not be stored; the others are in
 * @param notes what was concluded about the file where somebody may see it otherwise
 */
public record ImportResult(
    long inserted,
    long unchanged,
    long replaced,
    long skipped,
    long withoutId,
    long attached,
    List<Refusal> refused,
    List<String> notes) {
  /**
   * A document that was not stored.
   *
   * @param line in which it begins, from 1
   * @param why the cause and the remedy
   */
  public record Refusal(long line, String why) {}

  /** Copies the lists. */
  public ImportResult {
    refused = List.copyOf(refused);
    notes = List.copyOf(notes);
  }

  /** A result of an {@link ImportTarget}. */
  public ImportResult(
      long inserted, long unchanged, long replaced, long skipped, List<Refusal> refused) {
    this(inserted, unchanged, replaced, skipped, 0, 0, refused, List.of());
  }
}
