package dev.pleach.replica.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.replica.internal.feature.archive.ArchiveFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of an import with {@link Archives}.
 *
 * @param blocks the number of document blocks in the archive
 * @param added the number of those blocks that were not stored before
 * @param documents the number of documents in the archive
 * @param databases the database ids in the archive
 * @param invites the invite secrets of the private databases among {@code databases}
 * @param names the names that the databases had on the device that wrote the archive
 * @param erased the number of documents that were skipped, because they are erased on this device
 * @param changedLater the documents of applications that have more blocks here than in the archive
 * @param incompleteScopePrefixes the data of {@link #isIncomplete}
 * @param omittedChunks the number of chunks of hosted attachments that the archive lacks
 */
public record ImportReport(
    long blocks,
    long added,
    long documents,
    List<DatabaseId> databases,
    Map<DatabaseId, InviteSecret> invites,
    Map<DatabaseId, String> names,
    long erased,
    Map<ScopeId, List<DocumentId>> changedLater,
    Set<Long> incompleteScopePrefixes,
    long omittedChunks) {
  /** Copies the collections. */
  public ImportReport {
    incompleteScopePrefixes = Set.copyOf(incompleteScopePrefixes);
    changedLater = Map.copyOf(changedLater);
    databases = List.copyOf(databases);
    invites = Map.copyOf(invites);
    names = Map.copyOf(names);
  }

  /** Returns true if the device that wrote the archive did not have all documents of a scope. */
  public boolean isIncomplete(ScopeId scope) {
    return incompleteScopePrefixes.contains(ArchiveFormat.scopePrefix(scope));
  }
}
