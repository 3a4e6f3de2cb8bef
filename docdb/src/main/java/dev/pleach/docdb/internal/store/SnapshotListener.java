package dev.pleach.docdb.internal.store;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.docdb.internal.limit.QuerySnapshot;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.View;

/**
 * Gives the open snapshots the former content of documents that are too large for a row, and
 * reports erasures to streams. A snapshot that needs content which this listener has missed
 * expires. Used only on the engine thread.
 */
record SnapshotListener(
    CollectionView view, PrimaryIndex index, StreamChanges streams, QuerySnapshot.Factory snapshots)
    implements DocumentListener {
  @Override
  public boolean isIdle() {
    // Other queries can run again after an expiry, but a stream would lose its snapshot.
    return !index.hasSeenLargeDocument()
        && !(streams.hasHadStreams() && view.read(View::hasSnapshots));
  }

  @Override
  public void changed(DocumentChange change) {
    if (change.cause() == ChangeCause.ERASED || change.cause() == ChangeCause.REPLACED) {
      streams.onErasure(snapshots.latestVersion());
    }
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
