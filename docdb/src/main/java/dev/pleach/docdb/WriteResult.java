package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import java.util.List;

/** What every result of a write has; {@link Database#awaitPeers} takes it. */
public interface WriteResult {
  /** Returns the blocks written; none if nothing changed. */
  List<Cid> commits();
}
