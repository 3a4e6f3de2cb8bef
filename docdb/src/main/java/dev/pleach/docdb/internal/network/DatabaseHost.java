package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.attachment.AttachmentPrefetcher;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.AttachmentQuota;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Purges;
import dev.pleach.replica.Quota;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hosts databases at the request of users, and tracks the storage that each user consumes.
 *
 * <p>Each database has a {@link HostingRecord}. A crash loses the size changes of the last few
 * seconds. Must be used only on the engine thread.
 */
public final class DatabaseHost {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseHost.class);
  private static final String RECORD_PREFIX = StoreSchema.HOSTED_DATABASES;
  private static final Duration FLUSH_DELAY = Duration.ofSeconds(5);
  private static final int NAME_BYTES_MAX = 255;

  /** The approximate size of a packed block without its payload, in bytes. */
  private static final int BLOCK_OVERHEAD_BYTES = 32;

  /**
   * The number of bytes by which erasures, purges and member log entries may exceed the quota.
   * Erasures and purges free disk space, and the member log controls write access.
   */
  private static final long RESERVE_BYTES = 16 << 20;

  private static final Duration AUTHENTICATION_TIMEOUT = Duration.ofSeconds(20);

  private final Replica replica;
  private final EngineInvoker executor;
  private final Store store;
  private final DatabaseRegistry databases;
  private final DatabaseDeleter deleter;
  private final Optional<AttachmentPrefetcher> prefetcher;
  private final BooleanSupplier hasDiskSpace;
  private final HostTerms terms;
  private final Scheduler authenticator;
  private final Map<String, User> users = new TreeMap<>();
  private final Map<DatabaseId, HostedDatabase> hosted = new HashMap<>();
  private final Set<HostedDatabase> dirty = new HashSet<>();

  private static final class User {
    private final String name;
    private int databases;
    private long bytes;
    private boolean isFull;

    User(String name) {
      this.name = name;
    }
  }

  public DatabaseHost(
      Replica replica,
      EngineInvoker executor,
      Store store,
      DatabaseRegistry databases,
      DatabaseDeleter deleter,
      Optional<AttachmentPrefetcher> prefetcher,
      BooleanSupplier hasDiskSpace,
      HostTerms terms) {
    this.hasDiskSpace = hasDiskSpace;
    this.prefetcher = prefetcher;
    this.replica = replica;
    this.executor = executor;
    this.store = store;
    this.databases = databases;
    this.deleter = deleter;
    this.terms = terms;
    this.authenticator = Tasks.newWorker(replica.scheduler(), "pleach-host-users");
  }

  /** Reads the hosted databases from the store, at the start and after a restore. */
  public void load() {
    store.states().forEach(RECORD_PREFIX, this::resume);
  }

  public CompletionStage<Void> start() {
    load();
    return replica
        .limit(
            scope ->
                databases.databaseOf(scope).map(hosted::get).map(entry -> entry.quotaFor(scope)))
        .thenCompose(limited -> replica.requests().answerBy(this::handleRequest));
  }

  /**
   * Restores a hosted database from its record. A database that was left no longer belongs to a
   * user, and is skipped.
   */
  private void resume(String record, byte[] value) {
    HostingRecord stored =
        HostingRecord.decode(value)
            .orElseThrow(() -> new CorruptDataException("state record " + record + " is corrupt"));
    DatabaseId id = stored.database();
    if (databases.contains(id) && !hosted.containsKey(id)) {
      add(id, stored.user(), stored.isDeletable()).addBytes(stored.bytes());
    } else if (id.isPrivate() && hosted.containsKey(id)) {
      hosted.get(id).updateAttachmentBytes(replica.syncStates().hostedAttachmentBytes(id));
    }
  }

  private HostedDatabase add(DatabaseId id, String name, boolean isDeletable) {
    HostedDatabase entry =
        new HostedDatabase(id, users.computeIfAbsent(name, User::new), isDeletable);
    entry.user.databases++;
    if (id.isPrivate()) {
      entry.updateAttachmentBytes(replica.syncStates().hostedAttachmentBytes(id));
    }
    hosted.put(id, entry);
    return entry;
  }

  /**
   * Stops hosting a database that was left, and gives its share of the quota back to its user.
   * Returns false if the database was not hosted.
   */
  public boolean onDatabaseLeft(DatabaseId id) {
    HostedDatabase entry = hosted.remove(id);
    if (entry != null) {
      dirty.remove(entry);
      entry.addBytes(-entry.bytes);
      entry.updateAttachmentBytes(0);
      entry.user.isFull = false;
      if (--entry.user.databases == 0) {
        users.remove(entry.user.name);
      }
    }
    return entry != null;
  }

  public static StateRecord removal(DatabaseId id) {
    return StateRecord.delete(HostingRecord.nameOf(id));
  }

  public List<HostedUser> users() {
    return users.values().stream().map(this::toHostedUser).toList();
  }

  private HostedUser toHostedUser(User user) {
    return new HostedUser(user.name, user.databases, user.bytes, terms.bytesMax(), user.isFull);
  }

  // ---- Requests

  private CompletionStage<byte[]> handleRequest(PeerId peer, byte[] bytes) {
    Optional<UnhostRequest> unhost = UnhostRequest.decode(bytes);
    if (unhost.isPresent()) {
      return authenticate(peer, unhost.get().token())
          .thenCompose(name -> executor.call(() -> deleteDatabase(name, unhost.get())))
          .thenCompose(response -> response);
    }
    Optional<HostRequest> request = HostRequest.decode(bytes);
    if (request.isEmpty()) {
      return refusal("it cannot read the request, and may be of an earlier release");
    }
    return authenticate(peer, request.get().token())
        .thenCompose(
            name ->
                hasData(request.get().invite().database())
                    .thenCompose(
                        hasData ->
                            executor.call(
                                () -> acceptDatabase(name, request.get().invite(), hasData))))
        .thenCompose(response -> response);
  }

  /**
   * Calls the application's function on a worker, so that the function cannot block the engine. The
   * timeout lets the peer send further requests if the function never answers.
   */
  private CompletionStage<Optional<String>> authenticate(PeerId peer, String token) {
    CompletableFuture<Optional<String>> user =
        CompletableFuture.supplyAsync(() -> terms.users().apply(peer, token), authenticator::run)
            .thenCompose(answer -> answer);
    Scheduler.Cancellation timer =
        replica
            .scheduler()
            .runAfter(
                AUTHENTICATION_TIMEOUT,
                () ->
                    user.completeExceptionally(
                        new TimeoutException(
                            "HostTerms.users did not answer within "
                                + AUTHENTICATION_TIMEOUT.toSeconds()
                                + " s")));
    return user.whenComplete((name, failure) -> replica.scheduler().run(timer::cancel));
  }

  private static CompletionStage<byte[]> refusal(String reason) {
    return CompletableFuture.completedFuture(HostRequest.encodeRefusal(reason));
  }

  private CompletionStage<byte[]> acceptDatabase(
      Optional<String> name, Invite invite, boolean hasData) {
    if (name.isEmpty()) {
      return refusal(
          "it does not know the token; check that the token was copied exactly,"
              + " or ask its operator for one");
    }
    if (name.get().getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
      return refusal("the user's name has more than " + NAME_BYTES_MAX + " bytes");
    }
    DatabaseId id = invite.database();
    User requester = users.getOrDefault(name.get(), new User(name.get()));
    boolean mayHaveMore = requester.databases < terms.databasesMax();
    if (!mayHaveMore && !databases.contains(id) && !hosted.containsKey(id)) {
      return refusal(
          "this user has "
              + requester.databases
              + " databases there, which is the limit; its operator can raise that");
    }
    if (mayHaveMore
        && !hosted.containsKey(
            id)) { // The database may already be joined, for example after an import.
      boolean isDeletable = !hasData && !databases.contains(id);
      // The record is written first, so that a crash cannot leave the database without a quota.
      write(List.of(new HostingRecord(id, requester.name, 0, isDeletable).toState()));
      requester = add(id, requester.name, isDeletable).user;
      LOG.info("hosting another database for '{}'", requester.name);
    }
    User owner = hosted.containsKey(id) ? hosted.get(id).user : requester;
    return join(invite)
        .thenCompose(
            done ->
                executor.call(
                    () ->
                        HostRequest.encodeResponse(
                            toHostedUser(owner), isFetchingAttachments(id))));
  }

  /** Completes with true if a database is joined, or was left without being deleted. */
  private CompletionStage<Boolean> hasData(DatabaseId id) {
    if (databases.contains(id)) {
      return CompletableFuture.completedFuture(true);
    }
    ScopeId scope =
        (id.isPrivate() ? ScopeMembership.memberLog(id) : ScopeMembership.open(id.scopeSecret("")))
            .scopeId();
    DocumentId erasures = ScopeMembership.erasureListName(scope).documentId();
    return replica
        .documents(scope)
        .thenApply(documents -> !documents.stream().allMatch(erasures::equals));
  }

  private CompletionStage<byte[]> deleteDatabase(Optional<String> name, UnhostRequest request) {
    if (name.isEmpty()) {
      return refusal("the token is unknown; ask the operator for a token");
    }
    DatabaseId id = request.database();
    HostedDatabase entry = hosted.get(id);
    if (entry == null || !entry.isDeletable) {
      return hasData(id)
          .thenCompose(
              hasData ->
                  hasData
                      ? refusal(
                          "only the operator can delete this database, with 'client database delete'")
                      : CompletableFuture.completedFuture(UnhostRequest.encodeResponse(true)));
    }
    if (!entry.user.name.equals(name.get())) {
      return refusal("the database is hosted for another user; use the token of that user");
    }
    return new DatabaseHosts(replica, id)
        .recordRedirect(request.successor().stream().toList())
        .thenCompose(recorded -> deleteIfCopied(id, request.digest()))
        .thenApply(UnhostRequest::encodeResponse);
  }

  /** Completes with false if the requester's digest shows that the requester lacks documents. */
  private CompletionStage<Boolean> deleteIfCopied(DatabaseId id, Value digest) {
    CompletionStage<Boolean> hasAll =
        digest.equals(Value.NULL)
            ? CompletableFuture.completedFuture(true)
            : digestOf(id, true).thenApply(digest::equals);
    return hasAll.thenCompose(
        isCopied ->
            isCopied
                ? deleter.delete(id, UnsentChanges.DISCARD, Optional.of(this))
                // Earlier releases omit the dropped collections of a public database, which then
                // need a receipt.
                : digestOf(id, id.isPrivate())
                    .thenCompose(
                        former ->
                            former.equals(digest)
                                ? deleter
                                    .leaveAndDeleteWhenAccepted(id, this)
                                    .thenApply(isDeleted -> true)
                                : CompletableFuture.completedFuture(false)));
  }

  private CompletionStage<Value> digestOf(DatabaseId id, boolean includesInactive) {
    DatabaseRegistry.Lease lease = databases.acquire(id);
    Set<ScopeId> scopes = new HashSet<>();
    return lease
        .joined()
        .thenCompose(
            joined -> {
              scopes.add(joined.commonScope());
              return new StoredScopeFinder(replica)
                  .find(joined)
                  .thenAccept(
                      found -> {
                        found.forEach(scope -> scopes.add(scope.scopeId()));
                        joined
                            .collectionsIfReadable()
                            .filter(any -> !includesInactive)
                            .ifPresent(
                                all -> all.states().inactiveScopes().forEach(scopes::remove));
                      });
            })
        .thenCompose(found -> executor.call(() -> UnhostRequest.digestOf(replica, scopes)))
        .whenComplete((result, failure) -> lease.release().run());
  }

  private boolean isFetchingAttachments(DatabaseId id) {
    return prefetcher
        .filter(one -> one.isFetching(scope -> databases.databaseOf(scope).equals(Optional.of(id))))
        .isPresent();
  }

  private CompletionStage<Void> join(Invite invite) {
    DatabaseId id = invite.database();
    CompletionStage<Void> joined =
        databases.contains(id)
            ? CompletableFuture.completedFuture(null)
            : deleter
                .cancel(id)
                .thenCompose(
                    cancelled -> replica.syncStates().expectData(JoinedDatabase.commonScopeOf(id)))
                .thenCompose(expected -> databases.join(id))
                .thenAccept(lease -> lease.release().run());
    return invite.secret().isEmpty()
        ? joined
        : joined
            .thenCompose(done -> replica.members(id))
            .thenCompose(members -> members.accept(invite.secret().orElseThrow().bytes(), ""));
  }

  // ---- Usage accounting

  private static long estimateBytes(List<Block> blocks) {
    long sum = 0;
    for (Block block : blocks) {
      byte[] payload = block.payload();
      sum += BLOCK_OVERHEAD_BYTES + payload.length;
      // The references of a purged block are in its purge record.
      byte[] content =
          block.payloadType() == Block.TYPE_PURGE ? Purges.plainContentsOf(block) : payload;
      for (ChunkSet attachment : new AttachmentFinder().in(content)) {
        sum +=
            Math.min(
                attachment.length(),
                1L << 40); // The cap prevents an untrusted peer from overflowing the sum.
      }
    }
    return sum;
  }

  private final class HostedDatabase {
    private final DatabaseId id;
    private final User user;
    private long bytes;

    /** False if the data was on this node before the user's request, or if that is unknown. */
    private final boolean isDeletable;

    /** The size of the attachments of a private database, which the record omits. */
    private long attachmentBytes;

    /**
     * Edits may exceed the quota by this size, because attachments are freed only after a complete
     * sync.
     */
    private long releasableBytes;

    HostedDatabase(DatabaseId id, User user, boolean isDeletable) {
      this.isDeletable = isDeletable;
      this.id = id;
      this.user = user;
    }

    private void addBytes(long delta) {
      long change = Math.max(delta, -bytes);
      bytes += change;
      user.bytes += change;
    }

    private void updateAttachmentBytes(long total) {
      user.isFull &= total >= attachmentBytes;
      user.bytes += total - attachmentBytes;
      attachmentBytes = total;
    }

    private void addBytesAndScheduleFlush(long delta) {
      addBytes(delta);
      if (dirty.add(this) && dirty.size() == 1) {
        replica.scheduler().runAfter(FLUSH_DELAY, DatabaseHost.this::flush);
      }
    }

    private boolean hasCapacity(List<Block> blocks, boolean isMemberLog) {
      boolean isPurge = blocks.stream().allMatch(block -> block.payloadType() == Block.TYPE_PURGE);
      boolean mayUseReserve =
          isMemberLog
              || isPurge
              || blocks.stream().allMatch(entry -> entry.payloadType() == Block.TYPE_ERASURE);
      // The attachments that a purge record refers to are already counted for its originals.
      long bytes = isPurge ? blocks.stream().mapToLong(Block::length).sum() : estimateBytes(blocks);
      return hasCapacity(bytes, mayUseReserve ? RESERVE_BYTES : releasableBytes);
    }

    private boolean hasCapacity(long added, long reserve) {
      boolean hasCapacity = user.bytes + added - reserve <= terms.bytesMax();
      if (!hasCapacity && !user.isFull) {
        user.isFull = true;
        LOG.warn(
            "user '{}' uses {} of {} bytes, so {} more bytes were rejected and stay on the"
                + " user's device; raise the limit, or ask the user to erase data or purge history",
            user.name,
            user.bytes,
            terms.bytesMax(),
            added);
      }
      return hasCapacity;
    }

    Quota quotaFor(ScopeMembership scope) {
      return new AttachmentQuota() {
        @Override
        public boolean admitsAttachment(long size) {
          return hasCapacity(size, 0) && hasDiskSpace.getAsBoolean();
        }

        @Override
        public void setAttachmentBytes(long total) {
          updateAttachmentBytes(total);
        }

        @Override
        public void setReleasableBytes(long size) {
          releasableBytes = Math.min(size, RESERVE_BYTES);
        }

        @Override
        public boolean admits(List<Block> blocks) {
          return hasCapacity(blocks, scope.isMemberLog());
        }

        @Override
        public boolean admitsBeforePurge(List<Block> blocks, long bytesToBeFreed) {
          return user.bytes + estimateBytes(blocks) - bytesToBeFreed - RESERVE_BYTES
              <= terms.bytesMax();
        }

        @Override
        public void added(List<Block> blocks) {
          addBytesAndScheduleFlush(estimateBytes(blocks));
        }

        @Override
        public void removed(List<Block> blocks) {
          addBytesAndScheduleFlush(-estimateBytes(blocks));
          user.isFull = false;
        }
      };
    }
  }

  /**
   * Writes the changed sizes to the store. If the write fails, the size of a database is written
   * after its next change.
   */
  public void flush() {
    List<StateRecord> records =
        dirty.stream()
            .map(
                entry ->
                    new HostingRecord(entry.id, entry.user.name, entry.bytes, entry.isDeletable)
                        .toState())
            .toList();
    dirty.clear();
    try {
      write(records);
    } catch (StoreException e) {
      LOG.debug("could not write the storage usage of hosted users", e);
    }
  }

  private void write(List<StateRecord> records) {
    if (!records.isEmpty()) {
      store.commit(Batch.ofStates(records));
    }
  }
}
