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
 * Says what a merged state shows, under its true {@code _id}. All views of a collection ask for the
 * same one after the other, so the last answer is kept. For the engine's lane alone.
 */
public final class Shown {
  /**
   * A document as it is shown.
   *
   * @param document the document
   * @param value what rows say of it
   */
  public record One(Document document, RowValue value) {
    public Value id() {
      return document.id().orElseThrow();
    }
  }

  private final Naming naming;
  private @Nullable DocumentSnapshot last;
  private Optional<One> answer = Optional.empty();

  public Shown(Naming naming) {
    this.naming = naming;
  }

  /**
   * Returns the document, or empty if nothing is there or nobody ever gave it its {@code _id}.
   *
   * @param history all blocks it comes of: whoever goes round the database may have written
   *     something else into the field {@code _id}
   */
  public Optional<One> of(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history) {
    if (state != last) {
      answer = find(document, state, history).map(found -> new One(found, new RowValue(found)));
      last = state;
    }
    return answer;
  }

  /** Returns the document of a row of {@link Documents}, or empty if it is too long to be there. */
  public static Optional<One> inRow(byte[] value) {
    return RowValue.read(value, id -> Optional.empty())
        .map(found -> new One(found, new RowValue(found, value)));
  }

  /** As {@link #of}, for those who write no rows. */
  public Optional<Document> find(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history) {
    if (!state.exists() || state.rootType() != ContainerType.MAP) {
      return Optional.empty();
    }
    return naming
        .inState(document, state)
        .or(() -> naming.inHistory(document, history.get()))
        .map(id -> Naming.shown(id, state));
  }
}
