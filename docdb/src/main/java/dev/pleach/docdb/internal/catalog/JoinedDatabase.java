package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.messaging.MembersBroadcaster;
import dev.pleach.docdb.internal.messaging.TopicFactory;
import dev.pleach.docdb.internal.store.CollectionPatterns;
import dev.pleach.docdb.internal.store.Holdings;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.store.Secrets;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.ReadAccess;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A database that this node takes part in. The catalogue of a closed one is there once this device
 * is a member that may read. For any number of threads.
 */
public final class JoinedDatabase {
  private final DatabaseId id;
  private final Optional<MembersHandle> members;
  private final Replica replica;
  private final EngineLane lane;
  private final CompletableFuture<Catalogue> catalogue = new CompletableFuture<>();

  private final List<MembersBroadcaster> broadcasters = new ArrayList<>();

  /** On the engine's lane alone: whether the catalogue is being opened. */
  private boolean isOpening;

  private boolean isUnloaded;
  private volatile boolean hasTopics;

  private JoinedDatabase(
      DatabaseId id, Optional<MembersHandle> members, Replica replica, EngineLane lane) {
    this.id = id;
    this.members = members;
    this.replica = replica;
    this.lane = lane;
  }

  /**
   * Completes once the member log of a closed database is there, and the collections if this device
   * can read them.
   */
  static CompletionStage<JoinedDatabase> load(
      DatabaseId id,
      Replica replica,
      EngineLane lane,
      Holdings holdings,
      Function<Secrets, CompletionStage<Catalogue>> opener) {
    return id.isClosed()
        ? replica
            .members(id)
            .thenCompose(
                members ->
                    closed(
                        new JoinedDatabase(id, Optional.of(members), replica, lane),
                        holdings,
                        opener))
        : new JoinedDatabase(id, Optional.empty(), replica, lane)
            .open(opener, new ReadAccess(false, Optional.of(id), List.of()));
  }

  private static CompletionStage<JoinedDatabase> closed(
      JoinedDatabase joined,
      Holdings holdings,
      Function<Secrets, CompletionStage<Catalogue>> opener) {
    MembersHandle members = joined.members.orElseThrow();
    return holdings
        .keep(joined.commonScope(), members.watch(state -> joined.openLater(opener)))
        .thenCompose(subscribed -> members.readAccess())
        .thenCompose(access -> joined.openIfReadable(opener, access));
  }

  private void openLater(Function<Secrets, CompletionStage<Catalogue>> opener) {
    MembersHandle handle = members.orElseThrow();
    var unused =
        handle
            .readAccess()
            .thenCompose(access -> openIfReadable(opener, access))
            .thenAccept(joined -> readable().ifPresent(known -> known.follow(handle)));
  }

  private CompletionStage<JoinedDatabase> openIfReadable(
      Function<Secrets, CompletionStage<Catalogue>> opener, ReadAccess access) {
    if (isOpening) {
      return catalogue.thenApply(known -> this);
    }
    return access.isNone() || isUnloaded
        ? CompletableFuture.completedFuture(this)
        : open(opener, access);
  }

  private CompletionStage<JoinedDatabase> open(
      Function<Secrets, CompletionStage<Catalogue>> opener, ReadAccess access) {
    isOpening = true;
    return opener
        .apply(new Secrets(id, access))
        .whenComplete(
            (known, failure) -> {
              if (failure == null) {
                catalogue.complete(known);
              } else {
                isOpening = false;
              }
            })
        .thenApply(known -> this);
  }

  /** Returns what carries messages among those who may read a closed database. */
  public synchronized List<MembersBroadcaster> broadcasters(TopicFactory topics) {
    if (broadcasters.isEmpty()) {
      hasTopics = true;
      MembersHandle known = members.orElseThrow();
      broadcasters.addAll(topics.broadcasters(known));
      List<MembersBroadcaster> all = List.copyOf(broadcasters);
      lane.await(() -> known.watch(state -> all.forEach(MembersBroadcaster::update)));
      all.forEach(one -> lane.await(one::update));
    }
    return List.copyOf(broadcasters);
  }

  /** Sets which collections are kept, also before they can be read here. */
  public CompletionStage<Void> keep(CollectionPatterns patterns) {
    return lane.call(
            () ->
                isOpening
                    ? catalogue.thenCompose(known -> known.keep(patterns))
                    : replica.putState(Records.kept(id, patterns)))
        .thenCompose(stage -> stage);
  }

  /** True if it may be unloaded. For the lane. */
  boolean isSettled() {
    return !hasTopics && (!isOpening || readable().filter(Catalogue::isSettled).isPresent());
  }

  /** Follows nothing any more. For the lane. */
  void unload() {
    isUnloaded = true;
    readable().ifPresent(Catalogue::unload);
  }

  public DatabaseId id() {
    return id;
  }

  /** Returns the members of a closed database. */
  public Optional<MembersHandle> members() {
    return members;
  }

  /** Completes with the collections, once they can be read here. */
  public CompletableFuture<Catalogue> catalogue() {
    return catalogue;
  }

  /** Returns the scope that all who take part in the database have joined. */
  public ScopeId commonScope() {
    return members.isPresent() ? ScopeMembership.memberLog(id).scopeId() : require().scope();
  }

  /** Returns the collections, if they can be read here. */
  public Optional<Catalogue> readable() {
    return Optional.ofNullable(catalogue.getNow(null));
  }

  /**
   * Returns the collections.
   *
   * @throws NotAMemberException if they cannot be read here
   */
  public Catalogue require() {
    return readable()
        .orElseThrow(
            () ->
                ApiBridge.newNotAMemberException(
                    "this device cannot read the database: it is no member yet, or a relay. One"
                        + " that is invited becomes a member when it reaches another: wait for that"
                        + " (awaitCollection), or ask what keeps it (trouble, or the status of a node)"));
  }
}
