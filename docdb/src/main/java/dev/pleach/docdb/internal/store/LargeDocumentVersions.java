package dev.pleach.docdb.internal.store;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.View;
import java.util.function.BooleanSupplier;

/**
 * Gives the open snapshots the former content of documents that are too large for a row. A snapshot
 * that needs a content which this listener has missed expires. Used only on the engine thread.
 *
 * @param hasStreams returns true if an expiry could affect a stream, and not only repeat a query
 */
record LargeDocumentVersions(CollectionView view, PrimaryIndex index, BooleanSupplier hasStreams)
    implements DocumentListener {
  @Override
  public boolean isIdle() {
    return !index.hasSeenLargeDocument()
        && !(hasStreams.getAsBoolean() && view.read(View::hasSnapshots));
  }

  @Override
  public void changed(DocumentChange change) {
    boolean hasWrittenRows =
        change.cause() == ChangeCause.COMMITTED || change.cause() == ChangeCause.RELEASED;
    if (hasWrittenRows && change.before().exists()) {
      view.replaceFormerValue(change.document(), value -> withContent(value, change.before()));
    }
  }

  private static byte[] withContent(byte[] value, DocumentSnapshot state) {
    return RowValue.documentBytes(value).isPresent()
        ? value
        : new RowValue(DocumentIdMapper.materialize(RowValue.id(value), state))
            .encode(Integer.MAX_VALUE);
  }
}
