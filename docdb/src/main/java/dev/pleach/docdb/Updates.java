package dev.pleach.docdb;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Changes the first document that matches, or inserts one where that is asked for. */
final class Updates {
  private final CollectionScope scope;
  private final Writer writer;

  Updates(CollectionScope scope, Writer writer) {
    this.scope = scope;
    this.writer = writer;
  }

  UpdateCall call(Filter filter, Update update, UpdateOptions options) {
    return new UpdateCall(update, filter, options, scope.engine().clock());
  }

  CompletionStage<Writer.Touched> change(Find find, Update update, UpdateOptions options) {
    UpdateCall call = call(find.filter(), update, options);
    return orElse(writer.changeOne(find, call), options, () -> upsert(find.filter(), call));
  }

  CompletionStage<Writer.Touched> upsert(Filter filter, UpdateCall call) {
    return writer.upsert(filter, Upsert.fields(filter), call, call::applyToNew);
  }

  CompletionStage<Writer.Touched> replace(Find find, Document document, UpdateOptions options) {
    Filter filter = find.filter();
    Writer.Change replacement = scope.schema().replacement(document);
    return orElse(
        writer.changeOne(find, replacement),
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
}
