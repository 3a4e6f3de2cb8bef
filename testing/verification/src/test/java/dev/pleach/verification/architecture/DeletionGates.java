package dev.pleach.verification.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static java.util.Map.entry;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Map;
import java.util.Set;

/**
 * Lists who may delete user data, and who may create each kind of permit for a deletion. A new
 * entry needs a reason in docs/design/0055-receipts.md.
 */
final class DeletionGates {
  /** For each member of a class, the classes that may use the member. */
  static final Map<String, Set<String>> USERS =
      Map.ofEntries(
          // The operations that delete rows are used only by the methods that require a permit.
          entry("ChangeLog.deleteDocumentRows", Set.of("DocumentRemoval")),
          entry("DocumentRemoval.<init>", Set.of("Committer")),
          entry("ChunkTable.deletion", Set.of("ChunkSetIndex")),
          entry("ChunkSetIndex.deleteSome", Set.of("AttachmentSweeper")),
          entry("HostedChunks.delete", Set.of("AttachmentHost")),
          entry("HostedChunks.deleteAny", Set.of("AttachmentHost")),
          entry("ScopeDiscarder.record", Set.of("ErasureApplier", "ErasureBatch")),
          entry(
              "NameSystem.delete",
              Set.of("ErasureSweep", "IncompleteLogs", "LogFiles", "ManifestWriter")),
          // These classes ask other holders.
          entry(
              "Receipt.<init>",
              Set.of(
                  "AttachmentReceipts", "DamagedLogRepair", "DocumentDiscarder", "ScopeReceipts")),
          entry("DamagedLogRepair.deleteDamaged", Set.of("ScopeSync")),
          entry("ScopeReceipts.grant", Set.of("DeferredLeaves")),
          entry("ScopeReceipts.receiptFor", Set.of("DeferredLeaves")),
          // These classes delete without another copy.
          entry("WithoutReceipt.DISCARD", Set.of("DeferredLeaves", "Replica", "ScopeReceipts")),
          entry(
              "WithoutReceipt.ERASURE",
              Set.of("AttachmentSweeper", "Committer", "ErasureBatch", "ErasureSweep")),
          entry(
              "WithoutReceipt.BEGUN",
              Set.of("AttachmentHost", "AttachmentSweeper", "ScopeDiscarder", "ScopeReceipts")),
          entry(
              "WithoutReceipt.UNUSED",
              Set.of("AttachmentHost", "AttachmentSweeper", "ScopeReceipts", "StorageLimit")),
          entry("WithoutReceipt.CACHE", Set.of("StorageLimit")),
          entry("WithoutReceipt.FOREIGN_LOG", Set.of("MemberLogWriter")),
          // The document database gives data up only for UnsentChanges.DISCARD.
          entry("Replica.discard", Set.of("DatabaseDeleter", "PendingRemovals")),
          entry("Leaves.leaveNow", Set.of("PendingRemovals")));

  private DeletionGates() {}

  static DescribedPredicate<JavaAccess<?>> isForbidden() {
    return describe(
        "bypasses the deletion gates",
        access -> {
          String origin = outermost(access.getOriginOwner());
          Set<String> users =
              USERS.get(access.getTargetOwner().getSimpleName() + "." + access.getName());
          return users != null
              && !users.contains(origin)
              && !origin.equals(outermost(access.getTargetOwner()));
        });
  }

  private static String outermost(JavaClass type) {
    return type.getEnclosingClass().map(DeletionGates::outermost).orElse(type.getSimpleName());
  }
}
