package dev.pleach.docdb.internal.write;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.update.PositionalResolver;
import dev.pleach.docdb.internal.update.UpdateTarget;
import dev.pleach.port.WallClock;
import java.time.Instant;

/** An update together with the context of one call: the filter, the array filters, and the time. */
public final class UpdateCall implements CollectionWriter.Change {
  private final Update update;
  private final PositionalResolver positions;
  private final Instant time;

  public UpdateCall(Update update, Filter filter, UpdateOptions options, WallClock clock) {
    this.update = update;
    this.positions =
        PositionalResolver.of(filter, options.arrayFilters(), ApiBridge.arrayFilterNames(update));
    this.time = Instant.ofEpochMilli(clock.millis());
  }

  @Override
  public void apply(DocumentEditor editor, DocumentSnapshot state, Document document) {
    ApiBridge.apply(
        update, new UpdateTarget(editor, state, document.toValue()), false, positions, time);
  }

  /** Applies the update like {@link #apply}, but to a document that is being inserted. */
  void applyToNew(DocumentEditor editor, DocumentSnapshot state, Document document) {
    ApiBridge.apply(
        update, new UpdateTarget(editor, state, document.toValue()), true, positions, time);
  }
}
