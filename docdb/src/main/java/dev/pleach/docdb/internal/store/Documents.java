package dev.pleach.docdb.internal.store;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.Ids;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.ViewFunction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the documents of a collection show, as rows of a view: in the order of their {@code _id}, so
 * that reading one costs no merge. The key is the {@link OrderedKey} of the {@code _id}, the value
 * a {@link RowValue}. A document that is too long for a row is read from the engine, so typing in
 * it does not write all of it each time.
 */
public final class Documents implements ViewFunction {
  public static final String VIEW = "documents";
  static final int VERSION = 1;

  private final Shown shown;
  private final Function<DocumentId, Optional<DocumentSnapshot>> snapshots;
  private final Naming naming;
  private final AtomicLong derived = new AtomicLong();

  Documents(
      Shown shown, Naming naming, Function<DocumentId, Optional<DocumentSnapshot>> snapshots) {
    this.shown = shown;
    this.snapshots = snapshots;
    this.naming = naming;
  }

  @Override
  public void derive(DocumentId document, DocumentSnapshot state, Rows rows) {
    derive(document, state, List::of, rows);
  }

  @Override
  public void derive(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history, Rows rows) {
    derived.incrementAndGet();
    shown
        .of(document, state, history)
        .ifPresent(
            found ->
                rows.put(OrderedKey.of(found.id()), found.value().upTo(IndexRow.VALUE_BYTES_MAX)));
  }

  /** Returns how many documents were taken in since the start. */
  long derived() {
    return derived.get();
  }

  /** Returns how a view of these rows is walked through. */
  RowCursor.Rows rows(CollectionView view) {
    return new RowCursor.Rows(view, 0, row -> read(row.document(), row.value()));
  }

  /** Returns the document with an {@code _id}. */
  Optional<Document> get(CollectionView view, Value id) {
    if (!Ids.isValid(id)) {
      return Optional.empty();
    }
    DocumentName first = naming.first(id);
    byte[] key = OrderedKey.of(id);
    DocumentId document = first.documentId();
    Optional<Document> found = view.get(key, document).flatMap(value -> read(document, value));
    // The name may change at any moment, and the rows of a key are read at one.
    return found.isPresent() || naming.current(first).equals(first)
        ? found
        : view.get(key).stream().findFirst().flatMap(row -> read(row.document(), row.value()));
  }

  private Optional<Document> read(DocumentId document, byte[] value) {
    return RowValue.read(
        value, id -> snapshots.apply(document).map(state -> Naming.shown(id, state)));
  }
}
