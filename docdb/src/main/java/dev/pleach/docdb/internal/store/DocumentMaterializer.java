package dev.pleach.docdb.internal.store;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Document;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts a merged state into the visible document, with its true {@code _id}. All views of a
 * collection request the same document in succession, so the last result is cached. Must be used
 * only on the engine thread.
 */
public final class DocumentMaterializer {
  /**
   * A materialized document.
   *
   * @param document the document
   * @param value the encoding of the document for the rows of views
   */
  public record Materialized(Document document, RowValue value) {
    public Value id() {
      return document.id().orElseThrow();
    }
  }

  private final DocumentIdMapper idMapper;
  private @Nullable DocumentSnapshot cachedState;
  private Optional<Materialized> cachedResult = Optional.empty();

  public DocumentMaterializer(DocumentIdMapper idMapper) {
    this.idMapper = idMapper;
  }

  /**
   * Returns the document, or empty if the document does not exist or its true {@code _id} was never
   * written.
   *
   * @param history supplies all blocks of the document, because a writer that bypasses the database
   *     API may have overwritten the {@code _id} field
   */
  public Optional<Materialized> materialize(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history) {
    if (state != cachedState) {
      cachedResult =
          find(document, state, history).map(found -> new Materialized(found, new RowValue(found)));
      cachedState = state;
    }
    return cachedResult;
  }

  /**
   * Returns the document in a row of {@link PrimaryIndex}, or empty if the document is too large to
   * be stored in the row.
   */
  public static Optional<Materialized> fromRow(byte[] value) {
    return RowValue.read(value, _ -> Optional.empty())
        .map(found -> new Materialized(found, new RowValue(found, value)));
  }

  /**
   * Returns the same document as {@link #materialize}, without the row encoding, for callers that
   * write no rows.
   */
  public Optional<Document> find(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history) {
    if (!state.exists() || state.rootType() != ContainerType.MAP) {
      return Optional.empty();
    }
    return idMapper
        .findIdInState(document, state)
        .or(() -> idMapper.findIdInHistory(document, history.get()))
        .map(id -> DocumentIdMapper.materialize(id, state));
  }
}
