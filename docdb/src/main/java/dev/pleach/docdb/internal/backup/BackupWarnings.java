package dev.pleach.docdb.internal.backup;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Replica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes what a backup lacks, and what a restore could not make readable. Thread-safe, but must
 * not be called on the engine thread.
 */
final class BackupWarnings {
  private static final int LISTED_MAX = 10;

  private final Replica replica;
  private final EngineInvoker executor;

  BackupWarnings(Replica replica, EngineInvoker executor) {
    this.replica = replica;
    this.executor = executor;
  }

  /** Describes the collections that are not completely on this device. */
  static Optional<String> missingCollections(List<String> collections) {
    List<String> names = quote(collections);
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the archive may lack documents of collections that are not completely on this device: "
                + abbreviate(names)
                + "; sync these collections, and repeat the backup");
  }

  /**
   * Describes the attachments that the documents or their histories reference and this device
   * lacks.
   *
   * @param candidates the documents whose history references a missing attachment
   */
  List<String> missingAttachments(Database database, List<DocumentName> candidates) {
    if (candidates.isEmpty()) {
      return List.of();
    }
    Map<ScopeId, List<DocumentName>> byScope =
        candidates.stream().collect(Collectors.groupingBy(DocumentName::scope));
    List<String> warnings = new ArrayList<>();
    for (String collection : ApiBridge.storedCollections(database)) {
      List<DocumentName> names =
          byScope.getOrDefault(database.scope(collection).scopeId(), List.of());
      List<String> ids =
          names.stream().flatMap(name -> idIfIncomplete(name).stream()).sorted().toList();
      if (!ids.isEmpty()) {
        warnings.add(
            "the archive lacks attachments that were not on its device, in these documents of '"
                + collection
                + "': "
                + abbreviate(ids)
                + "; fetch the attachments, and repeat the backup");
      }
      if (names.size() > ids.size()) {
        warnings.add(
            "the archive lacks attachments that were not on its device, in earlier or deleted versions of "
                + (names.size() - ids.size())
                + " document(s) of '"
                + collection
                + "'; this backup is incomplete; fetch the attachments from a peer, a host or a storage, and repeat the backup, or back up that host too; a purge or an erasure removes such versions");
      }
    }
    return Collections.unmodifiableList(warnings);
  }

  private Optional<String> idIfIncomplete(DocumentName name) {
    return executor
        .await(() -> replica.read(name.documentId()))
        .filter(DocumentSnapshot::exists)
        .filter(
            state ->
                new AttachmentFinder()
                    .in(state.canonicalBytes()).stream().anyMatch(set -> !isIntact(set.top())))
        .map(DocumentSnapshot::toValue)
        .map(
            value ->
                value instanceof Value.MapValue map
                    ? JsonText.abbreviated(map.entries().getOrDefault(Document.ID, Value.NULL))
                    : name.documentId().hex());
  }

  private boolean isIntact(ChunkSet.Part part) {
    return replica
        .internal()
        .chunks()
        .find(part.name())
        .flatMap(part::open)
        .filter(children -> children.stream().allMatch(this::isIntact))
        .isPresent();
  }

  /** Describes the databases in which this device has received only a part of a transaction. */
  static Optional<String> partialTransactions(List<Database> databases) {
    List<String> names =
        quote(databases.stream().map(one -> one.name().orElseGet(one::address)).toList());
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the archive has only a part of a transaction in these databases: "
                + abbreviate(names)
                + "; a restore can show that part without the rest; sync, and repeat the backup");
  }

  /** Describes the databases that wait to be left, which a restore does not join. */
  static List<String> leavingDatabases(List<PendingRemoval> removals) {
    return removals.stream()
        .filter(removal -> removal.collection().isEmpty())
        .map(
            removal ->
                "the database "
                    + removal.database().address()
                    + " is being left, and has unsent changes. The archive contains its documents, but a restore does not join the database; join the database after restoring")
        .toList();
  }

  /** Describes a restored private database of which this device has not become a member. */
  static Optional<String> missingMembership(Database database) {
    if (!database.isPrivate() || database.members().self().flatMap(Member::role).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        "the data of the private database "
            + database.address()
            + " is stored, but this device is not a member: "
            + database
                .members()
                .joinFailure()
                .orElse("the archive has no valid invite; ask a member for an invite"));
  }

  /** Describes the collections that the device which wrote an archive did not have completely. */
  static Optional<String> incompleteInArchive(List<String> collections) {
    return collections.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the archive may lack documents of collections that its device did not have completely: "
                + abbreviate(quote(collections))
                + "; if another device has the collections, sync with that device");
  }

  private static List<String> quote(List<String> names) {
    return names.stream().map(name -> "'" + name + "'").toList();
  }

  private static String abbreviate(List<String> items) {
    return items.size() <= LISTED_MAX
        ? String.join(", ", items)
        : String.join(", ", items.subList(0, LISTED_MAX))
            + " and "
            + (items.size() - LISTED_MAX)
            + " more";
  }
}
