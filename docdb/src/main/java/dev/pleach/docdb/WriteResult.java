package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import java.util.List;

/**
 * The common interface of the results of all writes. Pass a result to {@link Database#awaitPeers}
 * to wait until the write is replicated.
 */
public interface WriteResult {
  /** Returns the CIDs of the blocks that were written, or an empty list if nothing changed. */
  List<Cid> commits();
}
