package dev.pleach.docdb.internal.backup;

import dev.pleach.docdb.WholeFile;
import dev.pleach.replica.internal.ExportReport;
import java.io.IOException;
import java.io.OutputStream;

/** Receives the archives of a backup, one after the other. */
public interface ArchiveTarget {
  /** Writes the next archive, and returns the result of the content function. */
  ExportReport add(WholeFile.Content<ExportReport> archive) throws IOException;

  /** Returns a target that writes all archives to one stream. */
  static ArchiveTarget of(OutputStream out) {
    return archive -> archive.writeTo(out);
  }
}
