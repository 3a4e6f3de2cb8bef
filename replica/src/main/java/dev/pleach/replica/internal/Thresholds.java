package dev.pleach.replica.internal;

import java.time.Duration;

/**
 * The sizes at which a replica switches to its code for long histories and large commits. The
 * thresholds affect only speed and memory. A store can be opened with other thresholds than those
 * with which it was written, and peers need not agree on the thresholds.
 */
public enum Thresholds {
  /** The thresholds for production. */
  DEFAULT,

  /** Thresholds that a test exceeds with a few edits. */
  SMALL;

  /** Returns the maximum number of blocks of a small document. Each edit rewrites those blocks. */
  public int smallDocumentBlocksMax() {
    return this == SMALL ? 3 : 16;
  }

  /** Returns the number of unpacked blocks from which a history is packed. */
  public int packBlocksMin() {
    return this == SMALL ? 5 : 64;
  }

  /**
   * Returns the number of blocks from which a history is read in the order of arrival. A shorter
   * history is read by following its links, which needs no index rows.
   */
  public int pagedBlocksMin() {
    return this == SMALL ? 3 : 16;
  }

  /**
   * Returns the estimated memory of one page of a merge, in bytes. Pages are large, because
   * concurrent branches are merged faster together than in alternating pieces.
   */
  public long pageWeightMax() {
    return this == SMALL ? 2_048 : Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);
  }

  /** Returns the weight above which a cached document releases its payloads, in bytes. */
  public long retainedWeightMax() {
    return this == SMALL ? 4_096 : 1 << 20;
  }

  /** Returns the maximum number of edits in one task of a stepped commit or a transaction. */
  public int editsPerStep() {
    return this == SMALL ? 2 : 16;
  }

  /**
   * Returns the number of edits from which a request adds no document to the cache. Few of its
   * documents are edited next, and the garbage collector would have to copy each of them.
   */
  public int bulkEditsMin() {
    return this == SMALL ? 3 : 32;
  }

  /** Returns the number of signatures from which a batch is faster than separate verifications. */
  public int signatureBatchMin() {
    return this == SMALL ? 3 : 32;
  }

  /**
   * Returns the maximum number of received frames, and of their blocks, that share one time slice.
   */
  public int receivedBatchMax() {
    return this == SMALL ? 4 : 64;
  }

  /**
   * Returns the same limit as {@link #receivedBatchMax} for a peer that has had the engine to
   * itself. Larger commits write each page of the store less often. Validating and storing such a
   * batch is one task of up to about 0.1 s, for which only the first other call waits.
   */
  public int receivedBatchMaxWhenAlone() {
    return this == SMALL ? 32 : 512;
  }

  /**
   * Returns the number of documents whose states are in memory at once while their view rows are
   * computed.
   */
  public int derivedDocumentsMax() {
    return this == SMALL ? 2 : 256;
  }

  /**
   * Returns the number of documents that one commit adds to the cache of small documents. A larger
   * commit releases each further document as soon as the document is encoded.
   */
  public int cachedResultsMax() {
    return this == SMALL ? 2 : 1_024;
  }

  /** Returns the maximum number of documents in one page of a scan. */
  public int scanPageMax() {
    return this == SMALL ? 3 : 1_024;
  }

  /** Returns the number of evicted documents of one scope whose history stays on the device. */
  public int hiddenDocumentsMax(int cacheSize) {
    return this == SMALL ? 1 : Math.max(100, cacheSize);
  }

  /**
   * Returns the number of blocks from which a document gets a checkpoint. A cached document with as
   * many blocks after its checkpoint is loaded again, which bounds its memory.
   */
  public int checkpointBlocksMin() {
    return this == SMALL ? 5 : 256;
  }

  /** Returns the maximum number of blocks that one step adds to a checkpoint. */
  public int checkpointStepBlocks() {
    return this == SMALL ? 4 : 2_048;
  }

  /** Returns the number of items in a page of a checkpoint. */
  public int checkpointPageLength() {
    return this == SMALL ? 4 : 1_024;
  }

  /**
   * Returns the delay from the first change of any document until histories are packed and
   * checkpoints are written.
   */
  public Duration compactionDelay() {
    return this == SMALL ? Duration.ofMillis(50) : Duration.ofSeconds(10);
  }

  /** Returns true if each restored checkpoint is compared with a replay. */
  public boolean verifiesCheckpoints() {
    return this == SMALL;
  }
}
