package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the documents in a file. Each call reads the file from the beginning. */
interface DocumentSource {
  /** Receives the documents one by one. */
  interface Receiver {
    /** Receives a document that begins on the given line. */
    void onDocument(long line, Document document);

    /**
     * Receives the reason why the input at the given line is not a document. The remaining
     * documents are still delivered.
     */
    void onRejected(long line, String reason);
  }

  /**
   * Reads the entire file without delivering documents, so that errors in the file as a whole are
   * found before the first document is stored. Returns one note for each assumption about the file
   * that the user may want to override.
   *
   * @throws InvalidFileException if the file is invalid; the message names the line and the remedy
   */
  List<String> check() throws IOException;

  /**
   * Returns the document field for a name that is used in the file. Must be called after {@link
   * #check}.
   */
  default String field(String name) {
    return name;
  }

  /**
   * Returns true if the large documents of the file were exported from a collection. Must be called
   * after {@link #check}.
   */
  boolean isExport();

  /** Delivers every document to the receiver. */
  void read(Receiver receiver) throws IOException;

  /**
   * Returns the source for a file. If the options specify no format, the format is detected from
   * the file extension or, failing that, from the first character.
   *
   * @throws InvalidFileException if the file is not text
   */
  static DocumentSource of(InputFile file, ImportOptions options) throws IOException {
    file.requireText();
    char first = firstCharacter(file);
    Optional<DocumentForm> declared = options.form.or(file::form);
    DocumentForm format =
        declared.orElse(first == '{' || first == '[' ? DocumentForm.JSONL : DocumentForm.CSV);
    if (format == DocumentForm.JSON && first == ' ') { // an empty collection is exported as []
      throw new InvalidFileException(
          file.name()
              + " is empty, or is entirely a comment: the file has neither documents nor an empty list");
    }
    if (format == DocumentForm.CSV) {
      if (options.array.isPresent()) {
        throw new InvalidFileException(file.name() + " is read as CSV, but --array needs JSON");
      }
      return new CsvDocumentSource(file, options.csv, options.id);
    }
    if (!options.csv.skippedLines().isEmpty()) {
      throw new InvalidFileException(file.name() + " is read as JSON, but --skip-lines needs CSV");
    }
    boolean isJsonLines = declared.equals(Optional.of(DocumentForm.JSONL));
    return new JsonDocumentSource(
        file, first == '[', isJsonLines, options.array, options.decimalFields);
  }

  /**
   * Returns the first non-whitespace character after comments and Markdown code fences, or a space
   * if there is none.
   */
  private static char firstCharacter(InputFile file) throws IOException {
    try (BufferedReader in = new BufferedReader(new JsonCommentFilter(file.open()))) {
      return firstNonWhitespace(in);
    }
  }

  private static char firstNonWhitespace(BufferedReader in) throws IOException {
    int next = in.read();
    while (next >= 0 && Character.isWhitespace(next)) {
      next = in.read();
    }
    return next < 0 ? ' ' : (char) next;
  }
}
