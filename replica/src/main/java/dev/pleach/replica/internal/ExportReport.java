package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentName;
import dev.pleach.replica.ChunkSet;
import java.util.List;

/**
 * The result of an export with {@link Archives}.
 *
 * @param blocks the number of exported document blocks
 * @param documents the number of exported documents
 * @param withMissingChunks the documents whose history references a chunk set that is not
 *     completely stored, and therefore not completely exported. Only {@link Archives} with a {@link
 *     ChunkSet.Finder} can find these documents.
 * @param lacksNotes true if the database names and the list of incomplete scopes were omitted,
 *     because they are too long for an archive
 * @param corruptChunks the number of chunks that were omitted because they are corrupt, of hosted
 *     attachments and of the attachments of evicted documents
 */
public record ExportReport(
    long blocks,
    long documents,
    List<DocumentName> withMissingChunks,
    boolean lacksNotes,
    long corruptChunks) {
  /** Copies the list. */
  public ExportReport {
    withMissingChunks = List.copyOf(withMissingChunks);
  }
}
