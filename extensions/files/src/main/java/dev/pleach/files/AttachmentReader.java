package dev.pleach.files;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.io.InputStream;

/** Reads the contents of attachments, whether they are local or remote. */
@FunctionalInterface
public interface AttachmentReader {
  /**
   * Returns the complete contents of an attachment. Throws if the contents are not available
   * anywhere.
   */
  byte[] read(Attachment attachment) throws IOException;

  /** Returns a reader for the attachments of a node in this process. */
  static AttachmentReader of(Pleach pleach) {
    return attachment -> {
      try (InputStream in = pleach.attachments().open(attachment)) {
        return in.readAllBytes();
      }
    };
  }
}
