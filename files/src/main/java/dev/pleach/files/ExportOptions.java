package dev.pleach.files;

import java.util.Optional;

/**
 * How documents are written. Immutable.
 *
 * @param form what they are written as
 * @param separator CSV: the sign between cells; if empty a comma, or a semicolon beside a decimal
 *     comma
 * @param decimal CSV: the decimal sign, a point or a comma
 * @param hasBom whether it begins with a byte-order mark, so that Excel reads UTF-8
 * @param inlinesAttachments whether the bytes of attachments up to 16 MiB are written too, as
 *     MongoDB's tools read them
 */
public record ExportOptions(
    DocumentForm form,
    Optional<Character> separator,
    char decimal,
    boolean hasBom,
    boolean inlinesAttachments) {
  /** Throws {@link InvalidFileException} for a sign that cannot be used. */
  public ExportOptions {
    separator = separator.map(CsvOptions::requireSeparator);
    decimal = CsvOptions.requireDecimal(decimal);
  }

  /** Returns those that the name of a file tells; JSON lines if it tells nothing. */
  public static ExportOptions of(String fileName) {
    Optional<Character> tab =
        Optional.of('\t').filter(any -> fileName.matches("(?i).*\\.(tsv|tab)"));
    return new ExportOptions(
        DocumentForm.of(fileName).orElse(DocumentForm.JSONL), tab, '.', false, false);
  }

  /** Returns these in another form. */
  public ExportOptions withFormat(DocumentForm other) {
    return new ExportOptions(other, separator, decimal, hasBom, inlinesAttachments);
  }

  /** Returns these with a sign between cells. */
  public ExportOptions withSeparator(char sign) {
    return new ExportOptions(form, Optional.of(sign), decimal, hasBom, inlinesAttachments);
  }

  /** Returns these with a decimal sign. */
  public ExportOptions withDecimal(char sign) {
    return new ExportOptions(form, separator, sign, hasBom, inlinesAttachments);
  }

  /** Returns these with or without a byte-order mark. */
  public ExportOptions withBom(boolean isWanted) {
    return new ExportOptions(form, separator, decimal, isWanted, inlinesAttachments);
  }

  /** Returns these with or without the bytes of attachments. */
  public ExportOptions withInlineAttachments(boolean isWanted) {
    return new ExportOptions(form, separator, decimal, hasBom, isWanted);
  }
}
