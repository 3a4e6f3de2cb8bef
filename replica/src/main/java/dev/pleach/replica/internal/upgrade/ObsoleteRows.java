package dev.pleach.replica.internal.upgrade;

import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.feature.view.ViewRecord;
import dev.pleach.replica.internal.feature.view.ViewRecord.Stage;
import dev.pleach.replica.internal.feature.view.ViewTable;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes derived data that the engine would never delete, not even for an erasure. */
final class ObsoleteRows {
  private static final Logger LOG = LoggerFactory.getLogger(ObsoleteRows.class);

  /** The name of the view in which a collection has listed the attachments of its documents. */
  private static final String ATTACHMENTS_VIEW = "attachments";

  /** The length of a scope id in hexadecimal, and of the slash after it. */
  private static final int SCOPE_CHARS = 65;

  private ObsoleteRows() {}

  /** Deletes the stored states of documents, which checkpoints have replaced. */
  static void deleteStates(UpgradeStore store) {
    deleteReadableRows(store, FormerSchema.PAST_STATES, new byte[0]);
    deleteReadableRows(store, FormerSchema.SNAPSHOTS, new byte[0]);
  }

  /**
   * Marks the views of attachments as dropped, and deletes the rows of {@code viewed} for each view
   * that is being cleared. The engine finds those rows only through the rows of {@code view}, which
   * earlier releases have deleted first.
   */
  static void deleteViews(UpgradeStore store) {
    String prefix = StoreSchema.Records.VIEWS;
    store.forEachRecord(
        prefix,
        (name, value) -> {
          ViewRecord view = ViewRecord.read(name, value);
          if (view.stage() != Stage.FOLLOWING) {
            byte[] keyPrefix = new ViewTable(store.indexes(), name, view.rebuilds()).keyPrefix();
            deleteReadableRows(store, StoreSchema.Tables.VIEW_ROWS_BY_DOCUMENT, keyPrefix);
          }
          if (view.stage() != Stage.DROPPING
              && name.substring(prefix.length() + SCOPE_CHARS).equals(ATTACHMENTS_VIEW)) {
            store.write(
                new ViewRecord(Stage.DROPPING, view.rebuilds(), 0, 0, Position.START).put(name));
          }
        });
  }

  /** Corrupt rows that nothing reads must not keep the store from opening. */
  private static void deleteReadableRows(UpgradeStore store, String table, byte[] prefix) {
    try {
      store.deleteRows(table, prefix);
    } catch (CorruptDataException e) {
      LOG.warn("obsolete rows of the table '{}' cannot be deleted: {}", table, e.getMessage());
    }
  }
}
