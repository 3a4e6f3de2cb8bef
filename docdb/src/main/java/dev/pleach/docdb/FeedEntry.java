package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * An entry of the {@linkplain Collection#changes change feed} of a collection.
 *
 * @param position the position from which to read after applying this entry; an opaque ASCII string
 * @param kind what the reader must do with its copy
 * @param id the {@code _id} of the document, or {@link Value#NULL} for {@link Kind#RESET}
 * @param document the whole document for {@link Kind#UPSERTED}, and otherwise empty
 */
public record FeedEntry(String position, Kind kind, Value id, Optional<Document> document) {
  /** The position before all documents. */
  public static final String START = "";

  /** The maximum number of entries that one call returns. */
  public static final int LIMIT_MAX = 10_000;

  /** The kind of a change. A removal may name a document that the reader has never received. */
  public enum Kind {
    /** The document was inserted or updated. */
    UPSERTED,
    /** The document was deleted. */
    DELETED,
    /** The document was erased. The reader should also remove its former versions. */
    ERASED,
    /** The document has left the subscriptions of this device, and may exist on other devices. */
    EVICTED,
    /**
     * The feed cannot continue from the given position. The reader must remove all its documents,
     * and then receives the current documents.
     */
    RESET
  }
}
