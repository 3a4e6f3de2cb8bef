package dev.pleach.files;

import dev.pleach.dag.CheckReturnValue;
import java.util.Optional;

/**
 * The options for exporting documents. Immutable.
 *
 * @param form the file format
 * @param separator CSV: the cell separator; if empty, a comma, or a semicolon if the decimal
 *     separator is a comma
 * @param decimal CSV: the decimal separator, a point or a comma
 * @param hasBom whether the file begins with a byte-order mark, so that Excel reads the file as
 *     UTF-8
 * @param inlinesAttachments whether the contents of attachments up to 16 MiB are written too, in
 *     the form that MongoDB's tools read
 * @param hasPlainDecimals CSV: whether decimals are written as numbers for spreadsheets, instead of
 *     as JSON that preserves their type
 */
public record ExportOptions(
    DocumentForm form,
    Optional<Character> separator,
    char decimal,
    boolean hasBom,
    boolean inlinesAttachments,
    boolean hasPlainDecimals) {
  /**
   * Validates the separators, and throws {@link InvalidFileException} if one of them is not
   * allowed.
   */
  public ExportOptions {
    separator = separator.map(CsvOptions::requireSeparator);
    decimal = CsvOptions.requireDecimal(decimal);
  }

  /** Creates options that write decimals as JSON. */
  public ExportOptions(
      DocumentForm form,
      Optional<Character> separator,
      char decimal,
      boolean hasBom,
      boolean inlinesAttachments) {
    this(form, separator, decimal, hasBom, inlinesAttachments, false);
  }

  /**
   * Returns the options that the extension of a file name indicates. The default format is JSON
   * lines.
   */
  public static ExportOptions of(String fileName) {
    Optional<Character> tab = Optional.of('\t').filter(_ -> fileName.matches("(?i).*\\.(tsv|tab)"));
    return new ExportOptions(
        DocumentForm.of(fileName).orElse(DocumentForm.JSONL), tab, '.', false, false);
  }

  /** Returns a copy with the given file format. */
  @CheckReturnValue
  public ExportOptions withFormat(DocumentForm other) {
    return new ExportOptions(
        other, separator, decimal, hasBom, inlinesAttachments, hasPlainDecimals);
  }

  /** Returns a copy with the given cell separator. */
  @CheckReturnValue
  public ExportOptions withSeparator(char character) {
    return new ExportOptions(
        form, Optional.of(character), decimal, hasBom, inlinesAttachments, hasPlainDecimals);
  }

  /**
   * Returns a copy with the given decimal separator, which also writes decimals as plain numbers.
   * An import of such a file needs {@link ImportOptions.Builder#asDecimal} to restore their type.
   */
  @CheckReturnValue
  public ExportOptions withDecimal(char character) {
    return new ExportOptions(form, separator, character, hasBom, inlinesAttachments, true);
  }

  /** Returns a copy that writes or omits a byte-order mark. */
  @CheckReturnValue
  public ExportOptions withBom(boolean isEnabled) {
    return new ExportOptions(
        form, separator, decimal, isEnabled, inlinesAttachments, hasPlainDecimals);
  }

  /** Returns a copy that writes or omits the contents of attachments. */
  @CheckReturnValue
  public ExportOptions withInlineAttachments(boolean isEnabled) {
    return new ExportOptions(form, separator, decimal, hasBom, isEnabled, hasPlainDecimals);
  }
}
