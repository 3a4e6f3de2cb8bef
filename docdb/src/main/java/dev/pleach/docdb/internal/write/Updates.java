package dev.pleach.docdb.internal.write;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.query.CollectionIndexes;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.port.WallClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Updates or replaces the first matching document, and inserts a document if none matches and an
 * upsert is requested.
 */
public final class Updates {
  private final Writer writer;
  private final CollectionIndexes indexes;
  private final CollectionSchema schema;
  private final WallClock clock;

  public Updates(
      Writer writer, CollectionIndexes indexes, CollectionSchema schema, WallClock clock) {
    this.writer = writer;
    this.indexes = indexes;
    this.schema = schema;
    this.clock = clock;
  }

  public UpdateCall call(Filter filter, Update update, UpdateOptions options) {
    return new UpdateCall(update, filter, options, clock);
  }

  public CompletionStage<Writer.Touched> change(
      Filter unbound, Sort sort, Update update, UpdateOptions options) {
    Filter filter = indexes.bindTextSearch(unbound);
    UpdateCall call = call(filter, update, options);
    return orElse(writer.changeOne(filter, sort, call), options, () -> upsert(filter, call));
  }

  public CompletionStage<Writer.Touched> upsert(Filter filter, UpdateCall call) {
    return writer.upsert(filter, Upsert.fields(filter), call, call::applyToNew);
  }

  public CompletionStage<Writer.Touched> replace(
      Filter unbound, Sort sort, Document document, UpdateOptions options) {
    Filter filter = indexes.bindTextSearch(unbound);
    Writer.Change replacement = replacement(document);
    return orElse(
        writer.changeOne(filter, sort, replacement),
        options,
        () ->
            writer.upsert(
                filter, Upsert.replacement(filter, document), replacement, Upsert.NOTHING_MORE));
  }

  private static CompletionStage<Writer.Touched> orElse(
      CompletionStage<Writer.Touched> change,
      UpdateOptions options,
      Supplier<CompletionStage<Writer.Touched>> upsert) {
    return change.thenCompose(
        touched ->
            touched.isMatched() || !options.isUpsert()
                ? CompletableFuture.completedFuture(touched)
                : upsert.get());
  }

  /**
   * Returns the change that replaces a document, except for the fields that {@link
   * CollectionSchema#withUnknownFields} preserves.
   */
  public Writer.Change replacement(Document document) {
    Writer.Change whole = Writer.replacement(document);
    return schema.version() == 0
        ? whole
        : (editor, now, seen) ->
            Writer.uncheckedReplacement(schema.withUnknownFields(seen, document))
                .apply(editor, now, seen);
  }
}
