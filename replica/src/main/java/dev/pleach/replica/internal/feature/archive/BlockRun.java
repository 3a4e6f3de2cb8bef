package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import java.util.List;

/** A run of consecutive blocks of one document, ancestors first. */
public record BlockRun(DocumentName name, List<SignedBlock> blocks) {
  public BlockRun {
    blocks = List.copyOf(blocks);
  }

  /** Returns the id of the document. */
  public DocumentId document() {
    return name.documentId();
  }

  long bytes() {
    return blocks.stream().mapToLong(one -> one.block().length()).sum();
  }
}
