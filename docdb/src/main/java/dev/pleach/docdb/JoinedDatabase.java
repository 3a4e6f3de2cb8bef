package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Transport;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.ReadAccess;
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
final class JoinedDatabase {
  private final DatabaseId id;
  private final Optional<MembersHandle> members;
  private final CompletableFuture<Catalogue> catalogue = new CompletableFuture<>();

  private final List<MembersBroadcaster> broadcasters = new ArrayList<>();

  /** On the engine's lane alone: whether the catalogue is being opened. */
  private boolean isOpening;

  private boolean isUnloaded;
  private volatile boolean hasTopics;

  private JoinedDatabase(DatabaseId id, Optional<MembersHandle> members) {
    this.id = id;
    this.members = members;
  }

  /**
   * Completes once the member log of a closed database is there, and the collections if this device
   * can read them.
   */
  static CompletionStage<JoinedDatabase> load(
      PleachParts engine, PleachOptions options, DatabaseId id) {
    Function<Secrets, CompletionStage<Catalogue>> opener =
        secrets -> {
          Choices choices =
              new Choices(engine.replica(), options.store().states(), id, options.keeps());
          return new Catalogue(engine, secrets, choices, options.collectionsMax()).open();
        };
    return id.isClosed()
        ? engine.replica().members(id).thenCompose(members -> closed(engine, members, opener))
        : new JoinedDatabase(id, Optional.empty())
            .open(opener, new ReadAccess(false, Optional.of(id), List.of()));
  }

  private static CompletionStage<JoinedDatabase> closed(
      PleachParts engine,
      MembersHandle members,
      Function<Secrets, CompletionStage<Catalogue>> opener) {
    JoinedDatabase joined = new JoinedDatabase(members.database(), Optional.of(members));
    return engine
        .holdings()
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
  synchronized List<MembersBroadcaster> broadcasters(PleachParts engine) {
    if (broadcasters.isEmpty()) {
      hasTopics = true;
      MembersHandle known = members.orElseThrow();
      for (Transport transport : engine.transports()) {
        transport
            .broadcaster()
            .map(open -> new MembersBroadcaster(engine, known, open, transport.self()))
            .ifPresent(broadcasters::add);
      }
      List<MembersBroadcaster> all = List.copyOf(broadcasters);
      engine.lane().await(() -> known.watch(state -> all.forEach(MembersBroadcaster::update)));
      all.forEach(one -> engine.lane().await(one::update));
    }
    return List.copyOf(broadcasters);
  }

  /** Sets which collections are kept, also before they can be read here. */
  CompletionStage<Void> keep(PleachParts engine, CollectionPatterns patterns) {
    return engine
        .lane()
        .call(
            () ->
                isOpening
                    ? catalogue.thenCompose(known -> known.keep(patterns))
                    : engine.replica().putState(Records.kept(id, patterns)))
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

  DatabaseId id() {
    return id;
  }

  /** Returns the members of a closed database. */
  Optional<MembersHandle> members() {
    return members;
  }

  /** Completes with the collections, once they can be read here. */
  CompletableFuture<Catalogue> catalogue() {
    return catalogue;
  }

  /** Returns the scope that all who take part in the database have joined. */
  ScopeId commonScope() {
    return members.isPresent() ? ScopeMembership.memberLog(id).scopeId() : require().scope();
  }

  /** Returns the collections, if they can be read here. */
  Optional<Catalogue> readable() {
    return Optional.ofNullable(catalogue.getNow(null));
  }

  /**
   * Returns the collections.
   *
   * @throws NotAMemberException if they cannot be read here
   */
  Catalogue require() {
    return readable()
        .orElseThrow(
            () ->
                new NotAMemberException(
                    "this device cannot read the database: it is no member yet, or a relay. One"
                        + " that is invited becomes a member when it reaches another: wait for that"
                        + " (awaitCollection), or ask what keeps it (trouble, or the status of a node)"));
  }
}
