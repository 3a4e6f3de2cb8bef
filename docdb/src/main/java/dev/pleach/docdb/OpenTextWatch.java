package dev.pleach.docdb;

import dev.pleach.crdt.Path;
import dev.pleach.docdb.internal.update.TextDelta;
import dev.pleach.docdb.internal.watch.TextObserver;
import dev.pleach.docdb.internal.write.CollectionWriter;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** Implements {@link TextWatch} with the observer and the writer of a collection. */
record OpenTextWatch(
    Collection collection, CollectionWriter writer, Path path, TextObserver observer, Watch watch)
    implements TextWatch {
  @Override
  public OptionalLong edit(long version, List<Document> edits) {
    return collection.write(() -> editAsync(version, edits));
  }

  @Override
  public CompletionStage<OptionalLong> editAsync(long version, List<Document> edits) {
    return collection.startWrite(
        () -> {
          TextDelta delta = new TextDelta(edits);
          TextObserver.Edit edit =
              observer.newEdit(version, (editor, text) -> delta.apply(editor, path, text));
          return writer
              .editState(observer.id(), edit::apply, edit::afterApply)
              .thenApply(_ -> edit.result());
        });
  }

  @Override
  public void onSourceClosed(Runnable action) {
    watch.onSourceClosed(action);
  }

  @Override
  public void close() {
    watch.close();
  }
}
