package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.List;

/**
 * The function of the view from which an application reads the documents of a scope. Each document
 * has at most one row. The version of the view must change with the {@link MemberRule}, so that the
 * former rows show what a new rule has changed.
 */
public interface PrimaryViewFunction extends SnapshotViewFunction {
  /** Returns false if the value of a row only refers to its document. */
  boolean containsDocument(byte[] value);

  /** Names a document and its collection, for a message. */
  String describe(DocumentId document, List<Block> history);
}
