package dev.pleach.port;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import java.util.function.BiConsumer;

/** Reads the heads of documents from a store. Thread-safe. */
public interface HeadStore {
  /** Returns the heads of a document, or {@link Frontier#EMPTY} if the document has none. */
  Frontier heads(DocumentId document);

  /** Visits every document that has heads, in the order of the document ids. */
  void forEach(BiConsumer<? super DocumentId, ? super Frontier> visitor);
}
