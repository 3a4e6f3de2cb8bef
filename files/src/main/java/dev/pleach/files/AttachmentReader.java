package dev.pleach.files;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.io.InputStream;

/** Reads attachments, wherever they are. */
@FunctionalInterface
public interface AttachmentReader {
  /** Returns all bytes of one; fails if nobody has them. */
  byte[] read(Attachment attachment) throws IOException;

  /** Returns one for the attachments of a node in this process. */
  static AttachmentReader of(Pleach pleach) {
    return attachment -> {
      try (InputStream in = pleach.attachments().open(attachment)) {
        return in.readAllBytes();
      }
    };
  }
}
