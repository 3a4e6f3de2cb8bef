package dev.pleach.simulator;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.simulator.internal.storage.DiskContents;
import dev.pleach.simulator.internal.storage.DiskSearch;
import dev.pleach.simulator.internal.storage.DiskUnavailableException;
import dev.pleach.simulator.internal.storage.PowerCutException;
import dev.pleach.simulator.internal.storage.SimulatedStore;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the durable storage of a peer and injects crashes. A power failure can be scheduled
 * immediately before or after any commit. An engine accesses the disk through a {@link Store}, and
 * only one store can be open at a time.
 *
 * <p>All data is in memory. Only the simulation thread may use the disk.
 */
public final class SimulatedDisk {
  private final DiskContents contents;
  private Consumer<? super Batch> commitListener = _ -> {};
  private @Nullable Runnable onPowerCut;
  private CrashPoint crashPoint = CrashPoint.BEFORE_COMMIT;
  private long commitsUntilCrash;
  private long commits;
  private @Nullable SimulatedStore openStore;
  private boolean isUnavailable;
  private CrashPoint outagePoint = CrashPoint.BEFORE_COMMIT;
  private long commitsUntilOutage;

  private SimulatedDisk(DiskContents contents) {
    this.contents = contents;
  }

  /** Returns an empty disk. */
  public static SimulatedDisk empty() {
    return new SimulatedDisk(new DiskContents());
  }

  /** Returns a new disk with the same contents and no scheduled crash. */
  public SimulatedDisk copy() {
    return new SimulatedDisk(contents.copy());
  }

  /**
   * Opens a store on this disk.
   *
   * @throws StoreException if the previous store is still open, which means that it was not closed
   *     and no power failure occurred
   */
  public Store open() {
    if (openStore != null && openStore.isOpen()) {
      throw new StoreException("the simulated disk is in use");
    }
    SimulatedStore store = new SimulatedStore(this, contents);
    openStore = store;
    return store;
  }

  /**
   * Simulates an immediate power failure. The open store stops working, and committed data is
   * retained.
   */
  public void losePower() {
    onPowerCut = null;
    closeStore();
  }

  /** Closes the open store, if there is one. A crash that is scheduled stays scheduled. */
  public void closeStore() {
    if (openStore != null) {
      openStore.close();
    }
  }

  /**
   * Schedules a power failure at a future commit.
   *
   * @param commitsFromNow the position of the commit, where 1 is the next commit
   * @param point whether the failure occurs before or after the commit is durable
   * @param callback runs after the power failure and before the commit throws
   */
  public void crashAt(int commitsFromNow, CrashPoint point, Runnable callback) {
    if (commitsFromNow < 1) {
      throw new IllegalArgumentException(
          "commitsFromNow must be at least 1, which is the next commit");
    }
    commitsUntilCrash = commitsFromNow;
    crashPoint = point;
    onPowerCut = callback;
  }

  /** Cancels the scheduled crash, if there is one. */
  public void crashNoMore() {
    onPowerCut = null;
  }

  /**
   * Makes the disk unavailable at a future commit, like a database server that restarts. Calls then
   * throw until {@link #endOutage} is called.
   *
   * @param commitsFromNow the position of the commit, where 1 is the next commit
   * @param point whether the outage starts before or after the commit is durable
   */
  void scheduleOutage(int commitsFromNow, CrashPoint point) {
    commitsUntilOutage = commitsFromNow;
    outagePoint = point;
  }

  /** Makes the disk unavailable immediately. */
  void startOutage() {
    isUnavailable = true;
  }

  void endOutage() {
    isUnavailable = false;
    commitsUntilOutage = 0;
  }

  void requireAvailable() {
    if (isUnavailable) {
      throw new DiskUnavailableException();
    }
  }

  /**
   * Sets the listener that receives each batch after the batch has become durable. The batch also
   * lists the blocks and heads that the engine has stored in index rows of small documents.
   */
  public void watch(Consumer<? super Batch> listener) {
    commitListener = listener;
  }

  /** Returns the number of batches that have been written. */
  public long commits() {
    return commits;
  }

  /** Returns an unmodifiable view of the durable blocks, in the order of arrival. */
  public Map<Cid, SignedBlock> blocks() {
    return Collections.unmodifiableMap(contents.allBlocks);
  }

  /**
   * Returns true if a block, an unencrypted purge record, an index row or a state record contains a
   * sequence of bytes. Packs, checkpoints and cached states are decompressed for the search.
   */
  public boolean contains(byte[] part) {
    return DiskSearch.contains(contents, part);
  }

  /** Returns the durable heads, ordered by document id. */
  public Map<DocumentId, Frontier> heads() {
    return new TreeMap<>(contents.allHeads);
  }

  Frontier heads(DocumentId document) {
    return contents.allHeads.getOrDefault(document, Frontier.EMPTY);
  }

  /** Returns a copy of all index rows. */
  Map<String, TreeMap<byte[], byte[]>> indexes() {
    Map<String, TreeMap<byte[], byte[]>> copy = new LinkedHashMap<>();
    contents.indexes.forEach((name, rows) -> copy.put(name, new TreeMap<>(rows)));
    return copy;
  }

  CommitResult commit(Batch batch) {
    isUnavailable = commitsUntilOutage > 0 && --commitsUntilOutage == 0;
    if (outagePoint == CrashPoint.BEFORE_COMMIT) {
      requireAvailable();
    }
    CommitResult result = write(batch);
    requireAvailable();
    return result;
  }

  private CommitResult write(Batch batch) {
    boolean crashes = onPowerCut != null && --commitsUntilCrash == 0;
    if (crashes && crashPoint == CrashPoint.BEFORE_COMMIT) {
      throw cutPower();
    }
    Optional<HeadMove> staleMove =
        batch.headMoves().stream().filter(move -> !contents.isAsExpected(move)).findFirst();
    if (staleMove.isEmpty()) {
      Batch written = contents.write(batch);
      commits++;
      commitListener.accept(written);
    }
    if (crashes) {
      throw cutPower();
    }
    return staleMove
        .<CommitResult>map(
            move ->
                new CommitResult.HeadsMoved(
                    move.document(), contents.heads.getOrDefault(move.document(), Frontier.EMPTY)))
        .orElseGet(CommitResult.Committed::new);
  }

  private PowerCutException cutPower() {
    Runnable callback = onPowerCut;
    losePower();
    if (callback != null) {
      callback.run();
    }
    return new PowerCutException(commits, crashPoint);
  }

  /** Returns the blocks of all given disks in one map. */
  static Map<Cid, SignedBlock> union(Iterable<SimulatedDisk> disks) {
    Map<Cid, SignedBlock> all = new LinkedHashMap<>();
    disks.forEach(disk -> all.putAll(disk.contents.allBlocks));
    return all;
  }
}
