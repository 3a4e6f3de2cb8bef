package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.IOException;

/** Writes documents one by one in an export format. */
interface DocumentWriter extends AutoCloseable {
  /** Writes the next document. */
  void write(Document document) throws IOException;

  /** Finishes the output. The underlying writer stays open. */
  @Override
  void close() throws IOException;
}
