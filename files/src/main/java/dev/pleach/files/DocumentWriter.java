package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.IOException;

/** Writes documents one by one. */
interface DocumentWriter extends AutoCloseable {
  /** Writes the next. */
  void write(Document document) throws IOException;

  /** Writes what ends the whole; the place it goes to stays open. */
  @Override
  void close() throws IOException;
}
