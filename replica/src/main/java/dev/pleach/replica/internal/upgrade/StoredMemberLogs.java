package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.List;
import java.util.Optional;

/** Reads member logs without an engine. The entries of a member log need no key. */
final class StoredMemberLogs {
  private StoredMemberLogs() {}

  /**
   * Returns the member log in a scope, even if the scope is not joined. Returns empty if the log is
   * missing or corrupt, in which case the engine finds no members either.
   */
  static Optional<MemberLog> read(LocalStore local, ScopeId scope) {
    try {
      for (DocumentId document : local.documentsOf(scope)) {
        List<Block> entries = local.blocks().history(document);
        if (!entries.isEmpty()) {
          MemberLog log = new MemberLog(MemberLog.databaseIdOf(entries.get(0).payload()));
          ScopeMembership membership = ScopeMembership.memberLog(log.database());
          if (membership.memberLogName().documentId().equals(document)) {
            entries.forEach(log::add);
            return Optional.of(log);
          }
        }
      }
      return Optional.empty();
    } catch (CorruptDataException _) {
      return Optional.empty();
    }
  }
}
