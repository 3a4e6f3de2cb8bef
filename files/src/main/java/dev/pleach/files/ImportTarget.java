package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Where imported documents go: a collection, in this process or behind a server. */
public interface ImportTarget extends AttachmentReader {
  /**
   * Stores documents, each by itself; one that is there with the same fields is left alone.
   *
   * @return the counts; the line of a refusal is the index of its document, from 0
   */
  ImportResult take(List<Document> documents, Existing existing);

  /** Returns the stored document with an {@code _id}. */
  Optional<Document> findById(Value id);

  /** Keeps bytes that are too long for a document, durably. */
  Attachment attach(byte[] bytes, String mediaType) throws IOException;
}
