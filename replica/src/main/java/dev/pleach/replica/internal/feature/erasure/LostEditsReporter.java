package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.WallClock;
import dev.pleach.replica.LostEdits;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.ApplicationWarnings;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records and reports the local edits that are lost because the erasing device had not received
 * them.
 *
 * <p>The state record {@code lost} contains the most recent {@link LostEdits}, each as scope (32),
 * document id (32), number of commits (4), milliseconds since 1970 (8).
 *
 * <p>Must be used only on the engine thread.
 */
public final class LostEditsReporter {
  private static final Logger LOG = LoggerFactory.getLogger(LostEditsReporter.class);
  private static final ApplicationWarnings WARNINGS =
      ApplicationWarnings.of(LostEditsReporter.class);
  private static final String LOST_RECORD = StoreSchema.Records.LOST_EDITS;
  private static final int ID_BYTES = 32;
  private static final int LOST_BYTES = 2 * ID_BYTES + Integer.BYTES + Long.BYTES;

  /** The maximum number of documents for which lost edits are remembered. */
  private static final int LOST_MAX = 100;

  private final LocalStore local;
  private final UnseenEditFinder finder;
  private final WallClock clock;
  private final List<Consumer<LostEdits>> listeners = new CopyOnWriteArrayList<>();

  /** The edits that are lost by the current batch. */
  private final List<LostEdits> lostInBatch = new ArrayList<>();

  LostEditsReporter(LocalStore local, UnseenEditFinder finder, WallClock clock) {
    this.local = local;
    this.finder = finder;
    this.clock = clock;
  }

  /** Starts a new batch. */
  void beginBatch() {
    lostInBatch.clear();
  }

  /** Records the local edits that are lost when a document is erased. */
  void recordLoss(DocumentName name, SeenBlockSet seen) {
    try {
      recordLoss(name, finder.countUnseenLocalBlocks(name.documentId(), seen));
    } catch (CorruptDataException _) {
      recordLoss(name, 1); // the edits cannot be counted
    }
  }

  private void recordLoss(DocumentName name, int count) {
    if (count > 0) {
      Instant now = Instant.ofEpochMilli(clock.millis());
      lostInBatch.add(new LostEdits(name.scope(), name.documentId(), count, now));
    }
  }

  /** Adds the state record with the lost edits of the current batch to the removal. */
  void persistLosses(DocumentRemoval removal) {
    if (!lostInBatch.isEmpty()) {
      List<LostEdits> all = new ArrayList<>(lostEdits());
      all.addAll(lostInBatch);
      List<LostEdits> latest = all.subList(Math.max(0, all.size() - LOST_MAX), all.size());
      ByteBuffer out = ByteBuffer.allocate(LOST_BYTES * latest.size());
      for (LostEdits one : latest) {
        out.put(one.scope().bytes()).put(one.document().bytes());
        out.putInt(one.commits()).putLong(one.at().toEpochMilli());
      }
      removal.put(StateRecord.put(LOST_RECORD, out.array()));
    }
  }

  /** Logs the lost edits and notifies the listeners. Called once the batch is durable. */
  void notifyListeners() {
    if (!lostInBatch.isEmpty()) {
      LOG.warn(
          "local edits that the erasing device had not seen were lost with erased documents: {}",
          lostInBatch.size());
    }
    for (LostEdits one : lostInBatch) {
      for (Consumer<LostEdits> listener : listeners) {
        try {
          listener.accept(one);
        } catch (RuntimeException e) {
          WARNINGS.error("a listener of lost edits failed", e);
        }
      }
    }
  }

  /** Returns the most recent lost edits, oldest first. */
  public List<LostEdits> lostEdits() {
    ByteBuffer in = ByteBuffer.wrap(local.store().states().get(LOST_RECORD).orElse(new byte[0]));
    List<LostEdits> all = new ArrayList<>();
    while (in.remaining() >= LOST_BYTES) {
      byte[] scope = new byte[ID_BYTES];
      byte[] document = new byte[ID_BYTES];
      in.get(scope).get(document);
      all.add(
          new LostEdits(
              ScopeId.of(scope),
              DocumentId.of(document),
              in.getInt(),
              Instant.ofEpochMilli(in.getLong())));
    }
    return all;
  }

  /** Registers a listener for edits that are lost from now on. Thread-safe. */
  public Subscription listen(Consumer<LostEdits> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
