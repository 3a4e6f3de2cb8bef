package dev.pleach.docdb.internal.catalog;

import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.history.DocumentHistory;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.store.KnownSecrets;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.docdb.internal.write.CollectionWriter;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Reads and writes the replicated list of a database's collections.
 *
 * <p>A collection is listed by a document in the scope with the empty name. The {@code _id} of that
 * document is the name of the collection. A drop marks the document instead of deleting it, because
 * a concurrent creation would override a delete. A limited reader cannot read the list, and treats
 * the collections that were shared with it as listed. Thread-safe.
 */
public final class Catalogue {
  /** The name of the scope that contains the list. */
  public static final String LISTING = "";

  private static final String DROPPED = "dropped";
  private static final Path DROPPED_PATH = Path.of(DROPPED);

  private final Replica replica;
  private final OpenResources resources;
  private final CollectionFactory factory;
  private final DatabaseSecrets secrets;
  private final KnownSecrets knownSecrets;
  private final DatabaseRules rules;
  private final AtomicLong changeCount = new AtomicLong();

  /** Maps collection names to the documents of the list. Created on first use. */
  private volatile Optional<DocumentIdMapper> idMapper = Optional.empty();

  /**
   * The collection that contains the list. Present once it is open, on a device that can read it.
   */
  private volatile Optional<LocalCollection> listing = Optional.empty();

  Catalogue(
      Replica replica,
      OpenResources resources,
      CollectionFactory factory,
      DatabaseSecrets baseSecrets) {
    this.replica = replica;
    this.resources = resources;
    this.factory = factory;
    knownSecrets = baseSecrets.known();
    secrets = baseSecrets.withErasureCounts(this::timesErased);
    rules = new DatabaseRules(replica, secrets, this::entryName, factory.writeRuleVersion());
  }

  /** Joins the scope of the list, and opens the list. Requires the secrets of all collections. */
  CompletionStage<Void> open() {
    ScopeId own = secrets.membership(LISTING).scopeId();
    if (!replica.internal().syncStates().isSyncing(own)
        && !replica
            .internal()
            .syncStates()
            .isCreatedHere(JoinedDatabase.commonScopeOf(secrets.database()))) {
      replica.internal().syncStates().expectData(own, false);
    }
    return factory
        .create(resources, secrets, LISTING)
        .open()
        .thenAccept(list -> listing = Optional.of(list));
  }

  boolean isOpen() {
    return listing.isPresent();
  }

  public int timesErased(String name) {
    return knownSecrets.hasAll() ? replica.erasures().timesErased(entryName(name)) : 0;
  }

  /** Returns the original name, before any erasure, of the document that lists a collection. */
  DocumentName entryName(String name) {
    if (idMapper.isEmpty()) {
      idMapper =
          Optional.of(
              new DocumentIdMapper(secrets.documentSecret(LISTING), scope(), replica.erasures()));
    }
    return idMapper.orElseThrow().originalName(Value.of(name));
  }

  DocumentId entryId(String name) {
    return listing().scope().idMapper().resolve(entryName(name)).documentId();
  }

  LocalCollection listing() {
    return listing.orElseThrow(KnownSecrets::limitedReaderException);
  }

  DatabaseId database() {
    return secrets.database();
  }

  public DatabaseRules rules() {
    return rules;
  }

  public DatabaseSecrets secrets() {
    return secrets;
  }

  /** Returns the scope of the catalogue itself, which all members share. */
  public ScopeId scope() {
    return secrets.membership(LISTING).scopeId();
  }

  /** Returns a scope that stays joined while the database is loaded, also on a limited reader. */
  ScopeId commonScope() {
    return database().isPrivate() ? ScopeMembership.memberLog(database()).scopeId() : scope();
  }

  Stream<String> listedNames() {
    Stream<String> listed =
        listing
            .map(list -> PlannedQuery.stream(PlannedQuery.scanAll(list.scope())))
            .orElseGet(Stream::empty)
            .filter(Catalogue::isListed)
            .flatMap(entry -> entry.id().flatMap(CollectionName::fromId).stream());
    Set<String> shared = knownSecrets.shared().keySet();
    return Stream.concat(listed.filter(name -> !shared.contains(name)), shared.stream()).sorted();
  }

  boolean contains(String name) {
    return knownSecrets.shared().containsKey(name)
        || CollectionName.fromId(Value.of(name)).isPresent()
            && entry(name).filter(Catalogue::isListed).isPresent();
  }

  private Optional<Document> entry(String name) {
    return listing.flatMap(list -> list.scope().get(Value.of(name)));
  }

  /** Returns false if a document of the list belongs to a dropped collection. */
  static boolean isListed(Document entry) {
    return !Value.of(true).equals(entry.fields().get(DROPPED));
  }

  /**
   * Returns true if a collection is not listed although its entry was changed after its creation.
   * Stored histories also contain drops that delete the entry. Must be called on the engine thread.
   */
  boolean isDropped(String name) {
    return isOpen()
        && CollectionName.fromId(Value.of(name)).isPresent()
        && !contains(name)
        && replica.internal().historyOnLane(entryId(name)).stream()
            .anyMatch(block -> !block.links().isEmpty());
  }

  /** Returns the dropped collections among some entries. Must be called on the engine thread. */
  public List<String> droppedNames(List<DocumentId> entries) {
    return isOpen() ? namesOf(entries).stream().filter(this::isDropped).toList() : List.of();
  }

  /**
   * Returns the collections that entries list or have listed. Must be called on the engine thread.
   */
  List<String> namesOf(List<DocumentId> entries) {
    DocumentIdMapper ids = listing().scope().idMapper();
    return entries.stream()
        .flatMap(
            entry -> ids.findIdInHistory(entry, replica.internal().historyOnLane(entry)).stream())
        .flatMap(id -> CollectionName.fromId(id).stream())
        .toList();
  }

  /**
   * Lists a collection unless the collection has an entry.
   *
   * @param isListDelivered returns false if the list is still arriving, which makes the entry
   *     tentative
   */
  CompletionStage<Void> add(String name, BooleanSupplier isListDelivered) {
    if (contains(name)) { // This also succeeds for a member without write access.
      return CompletableFuture.completedFuture(null);
    }
    Document entry = Document.of(Document.ID, Value.of(name));
    return listing()
        .writer(listing().access())
        .insertIfAbsent(
            isListDelivered.getAsBoolean() ? entry : entry.with(TentativeCollections.FIELD, true))
        .thenAccept(_ -> {});
  }

  /** Marks an entry as dropped. Writes nothing unless the collection is listed. */
  CompletionStage<Void> drop(String name) {
    return contains(name)
        ? change(
            name, (editor, _, _) -> editor.writtenAfterParents().set(DROPPED_PATH, Value.of(true)))
        : CompletableFuture.completedFuture(null);
  }

  /** Marks an entry as restored. Writes nothing if the entry is missing. */
  CompletionStage<Void> restore(String name) {
    return change(name, (editor, _, _) -> editor.set(DROPPED_PATH, Value.of(false)));
  }

  /** Returns true if a collection is listed because of a restore that a removal could revoke. */
  boolean hasRevocableRestore(String name) {
    return database().isPrivate() && entry(name).filter(Catalogue::isRestored).isPresent();
  }

  private static boolean isRestored(Document entry) {
    return Value.of(false).equals(entry.fields().get(DROPPED));
  }

  /**
   * Writes the restore of a collection again, unless this device has written the entry since the
   * last drop. The write inherits its time, so that a concurrent drop wins.
   */
  CompletionStage<Void> repeatRestore(String name) {
    return change(
        name,
        (editor, _, current) -> {
          if (isRestored(current) && hasUnseenChange(entryId(name))) {
            editor.passive().writtenAt(0).set(DROPPED_PATH, Value.of(false));
          }
        });
  }

  /** Returns true if no block of this device follows a drop or a restore, which are not passive. */
  private boolean hasUnseenChange(DocumentId entry) {
    List<Block> history = replica.internal().historyOnLane(entry);
    List<Cid> own =
        history.stream()
            .filter(block -> block.author().equals(replica.authorId()))
            .map(Block::cid)
            .reduce((_, later) -> later)
            .stream()
            .toList();
    Set<Block> seen = Set.copyOf(DocumentHistory.withAncestors(history, Frontier.of(own)));
    return history.stream()
        .anyMatch(
            block ->
                !seen.contains(block)
                    && !block.links().isEmpty()
                    && !Payload.of(block).isPassive());
  }

  private CompletionStage<Void> change(String name, CollectionWriter.Change change) {
    return listing()
        .writer(listing().access())
        .changeOne(Filter.eq(Document.ID, name), Sort.BY_ID, change)
        .thenAccept(_ -> {});
  }

  /** Returns a number that grows with each change of an entry, even if its content stays equal. */
  long changeCount() {
    return changeCount.get();
  }

  void onChanged() {
    changeCount.incrementAndGet();
  }
}
