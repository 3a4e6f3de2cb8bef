package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Documents in a file, read from its beginning as often as asked. */
interface DocumentSource {
  /** Takes the documents one by one. */
  interface Taker {
    /** Takes a document, which begins in this line. */
    void document(long line, Document document);

    /** Takes note of lines that are no document; the others come all the same. */
    void refused(long line, String why);
  }

  /**
   * Reads the file through without giving anything away, so that what is wrong with it as a whole
   * shows before the first document is stored. Returns what it has concluded about the file where
   * somebody may see it otherwise, a sentence each.
   *
   * @throws InvalidFileException naming the line and the remedy
   */
  List<String> check() throws IOException;

  /** Returns the field to which goes what is called so in the file, once that is checked. */
  default String field(String name) {
    return name;
  }

  /** Hands over every document. */
  void read(Taker taker) throws IOException;

  /**
   * Returns the documents of a file.
   *
   * @param form what somebody has said it is; otherwise its name tells, and then how it begins
   * @throws InvalidFileException if it is a workbook
   */
  static DocumentSource of(DocumentFile file, Optional<DocumentForm> form, CsvOptions csv)
      throws IOException {
    file.requireNoWorkbook();
    char first = first(file);
    DocumentForm known =
        form.or(file::form)
            .orElse(first == '{' || first == '[' ? DocumentForm.JSONL : DocumentForm.CSV);
    if (known == DocumentForm.JSON && first == ' ') { // a collection without documents is []
      throw new InvalidFileException(
          file.name() + " is empty: it has neither documents nor an empty list");
    }
    return known == DocumentForm.CSV ? new CsvFile(file, csv) : new JsonFile(file, first == '[');
  }

  /** Returns the first character that is no space, behind a fence; a space if there is none. */
  private static char first(DocumentFile file) throws IOException {
    try (BufferedReader in = new BufferedReader(file.open())) {
      char first = firstVisible(in);
      if (first == CsvRows.FENCE.charAt(0)) {
        String unused = in.readLine();
        return firstVisible(in);
      }
      return first;
    }
  }

  private static char firstVisible(BufferedReader in) throws IOException {
    int next = in.read();
    while (next >= 0 && Character.isWhitespace(next)) {
      next = in.read();
    }
    return next < 0 ? ' ' : (char) next;
  }
}
