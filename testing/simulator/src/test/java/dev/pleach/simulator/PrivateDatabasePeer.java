package dev.pleach.simulator;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.StateRoot;
import dev.pleach.dag.member.internal.CollectionSecret;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberEntries;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.ReadAccess;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Simulates a device that takes part in one private database and joins the collections as soon as
 * the device has read access.
 */
final class PrivateDatabasePeer implements SimulatedPeer {
  static final List<String> COLLECTIONS = List.of("a", "b");

  private final Replica replica;
  private final SigningKey peerKey;
  private final Map<String, CollectionSecret> secrets = new TreeMap<>();
  private final Map<String, ScopeMembership> collections = new TreeMap<>();
  private CompletionStage<MembersHandle> members = new CompletableFuture<>();

  /**
   * The context that the devices of a scenario share. The database id is available after the first
   * device has created the database.
   */
  static final class ScenarioContext {
    private Optional<DatabaseId> database = Optional.empty();

    SimulatedEngine engine() {
      return ports -> new PrivateDatabasePeer(ports, this);
    }

    DatabaseId database() {
      return database.orElseThrow();
    }
  }

  private PrivateDatabasePeer(PeerPorts ports, ScenarioContext context) {
    peerKey = ports.keys().peerKey();
    replica =
        Replica.open(
            new ReplicaPorts(
                ports.store(),
                ports.keys(),
                ports.scheduler(),
                ports.ticker(),
                ports.wallClock(),
                ports.entropy(),
                List.of(ports.transport())),
            ReplicaOptions.defaults());
    context.database.ifPresent(id -> watchMembers(replica.internal().members(id)));
  }

  /** Creates the database of the scenario. */
  CompletionStage<?> createDatabase(ScenarioContext context) {
    return createDatabase(context, false);
  }

  CompletionStage<?> createDatabase(ScenarioContext context, boolean hasKeyPerCollection) {
    CompletionStage<MembersHandle> created =
        replica.internal().createPrivateDatabase("first", hasKeyPerCollection);
    watchMembers(created);
    return created.thenAccept(handle -> context.database = Optional.of(handle.database()));
  }

  private void watchMembers(CompletionStage<MembersHandle> handle) {
    members = handle;
    var _ = handle.thenCompose(ready -> ready.watch(state -> joinCollections(ready)));
  }

  private void joinCollections(MembersHandle handle) {
    var _ = handle.readAccess().thenAccept(access -> join(handle.database(), access));
  }

  private void join(DatabaseId database, ReadAccess access) {
    access.shared().forEach(shared -> join(shared.name(), shared.scope(), database));
    if (access.names().isEmpty()) {
      return;
    }
    for (String name : COLLECTIONS) {
      CollectionSecret secret = new CollectionSecret(name, access.names().get().scopeSecret(name));
      secrets.put(name, secret);
      join(name, access.hasKeyPerCollection() ? secret.scope() : secret.documents(), database);
    }
    if (access.hasKeyPerCollection()) {
      join("", CollectionSecret.catalogue(database), database);
    }
  }

  private void join(String name, ScopeSecret secret, DatabaseId database) {
    ScopeMembership collection = ScopeMembership.closed(secret, database);
    if (collections.putIfAbsent(name, collection) == null) {
      replica.join(collection);
    }
  }

  /**
   * Returns the member log entries that reveal the names of the given collections to limited
   * readers.
   */
  List<byte[]> labels(MemberEntries entries, MemberState state, Set<ScopeId> scopes) {
    return secrets.values().stream()
        .filter(secret -> scopes.contains(collections.get(secret.name()).scopeId()))
        .map(secret -> entries.label(state, collections.get(secret.name()).scopeId(), secret))
        .toList();
  }

  /**
   * Returns all keys that this device can extract from a member log, regardless of the software
   * that the device runs.
   */
  Keyring extractKeys(MemberLog log) {
    Keyring keys = new Keyring(peerKey);
    keys.read(log);
    return keys;
  }

  Replica replica() {
    return replica;
  }

  /** Runs a query or an update on the members of the database. */
  <T> CompletionStage<T> members(Function<MembersHandle, CompletionStage<T>> operation) {
    return members.thenCompose(operation);
  }

  /** Returns a collection, or empty until this device has read access to the collection. */
  Optional<ScopeMembership> collection(String name) {
    return Optional.ofNullable(collections.get(name));
  }

  @Override
  public void follow(PeerAddress address) {
    replica.stayConnected(address);
  }

  @Override
  public CompletionStage<List<String>> write(SeededRandom random) {
    throw new UnsupportedOperationException("private database scenarios make their own writes");
  }

  @Override
  public CompletionStage<PeerRoots> roots() {
    return replica
        .roots()
        .thenApply(
            roots ->
                new PeerRoots(
                    StateRoot.text(roots.stateRoot()), StateRoot.text(roots.contentHash())));
  }

  @Override
  public CompletionStage<PeerHoldings> holdings() {
    throw new UnsupportedOperationException(
        "private database scenarios inspect documents instead of stored blocks");
  }

  @Override
  public CompletionStage<Void> stop() {
    return replica.closeAsync();
  }
}
