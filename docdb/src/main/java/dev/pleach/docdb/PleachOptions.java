package dev.pleach.docdb;

import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.internal.catalog.DefaultAdapters;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Admission;
import dev.pleach.replica.ReplicaOptions;
import java.security.Provider;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The configuration with which a {@link Pleach} node is opened. Use a {@link Builder} to create the
 * options.
 *
 * <p>The caller retains ownership of the store and the keys, and may reuse them for a later node.
 * The node starts the transports, and therefore also closes them.
 *
 * @param store the store for all data of the node; no other replica may use the store at the same
 *     time
 * @param keys the peer key and the author key of this device
 * @param transports the transports that connect to peers; an empty list keeps the node offline
 * @param scheduler the scheduler that acts as the engine thread; if empty, the node creates a
 *     daemon thread
 * @param ticker the source of elapsed time
 * @param wallClock the source of the time of day; of two concurrently written values, the later
 *     value wins
 * @param entropy the source of randomness for the ids of documents and databases
 * @param replica the limits and timeouts of the engine
 * @param collectionsMax the maximum number of collections that this node joins per database.
 *     Additional collections are not joined (see {@link Database#collectionsOverLimit}), and never
 *     displace a joined collection
 * @param findsPeers whether the node discovers the peers of each database over the transports that
 *     support broadcasting, and remembers those peers across restarts; if false, the node dials
 *     only the peers that the application specifies
 * @param rule the rule that decides which writes take effect in private databases, in addition to
 *     the roles
 * @param keepsAttachments whether the attachments of all documents are prefetched as soon as a peer
 *     has them, instead of being downloaded when they are read
 * @param roomForAttachments reports whether there is disk space for attachments that have not been
 *     read on this device; prefetching waits while there is no space
 * @param roomBytesMax the size limit of the store in bytes; see {@link Builder#roomBytesMax(long)}
 * @param keeps selects, by name, the collections that are synced automatically; see {@link
 *     Builder#keeps(Predicate)}
 * @param storages opens the remote storage at an address, for {@link Pleach#syncThrough}
 * @param relay the relay that replaces the stored relay of this device; see {@link Builder#relay}
 */
public record PleachOptions(
    Store store,
    KeyStore keys,
    List<Transport> transports,
    Optional<Scheduler> scheduler,
    Ticker ticker,
    WallClock wallClock,
    Entropy entropy,
    ReplicaOptions replica,
    int collectionsMax,
    boolean findsPeers,
    Optional<WriteRule> rule,
    boolean keepsAttachments,
    BooleanSupplier roomForAttachments,
    OptionalLong roomBytesMax,
    Predicate<String> keeps,
    Function<String, RemoteStorage> storages,
    Optional<RelayAddress> relay) {
  private static final int COLLECTIONS_MAX = 4_096;

  /**
   * Creates options with an immutable copy of the transport list.
   *
   * @throws IllegalArgumentException if {@code collectionsMax} or the size limit of the store is
   *     not positive
   */
  public PleachOptions {
    transports = List.copyOf(transports);
    if (collectionsMax < 1) {
      throw new IllegalArgumentException("collectionsMax must be positive: " + collectionsMax);
    }
    if (roomBytesMax.orElse(1) < 1) {
      throw new IllegalArgumentException(
          "roomBytesMax must be positive: " + roomBytesMax.orElse(1));
    }
  }

  /** Returns a builder with the given store and keys. All other options have default values. */
  public static Builder builder(Store store, KeyStore keys) {
    return new Builder(() -> store, () -> keys, Optional.empty());
  }

  /** Builds {@link PleachOptions}. Not thread-safe. */
  public static final class Builder {
    private final Optional<Starter> starter;
    private Supplier<Store> store;
    private Supplier<KeyStore> keys;
    private UnaryOperator<KeyStore> signing = keyStore -> keyStore;
    private Optional<List<PeerAddress>> listen = Optional.empty();
    private Optional<RelayAddress> relay = Optional.empty();
    private boolean isOffline;
    private UnaryOperator<Transport> admission = transport -> transport;
    private final List<Function<SigningKey, ? extends Transport>> transports = new ArrayList<>();
    private Optional<Scheduler> scheduler = Optional.empty();
    private Ticker ticker = Ticker.system();
    private WallClock wallClock = WallClock.system();
    private Entropy entropy = Entropy.system();
    private ReplicaOptions replica = ReplicaOptions.defaults();
    private int collectionsMax = COLLECTIONS_MAX;
    private boolean findsPeers = true;
    private Optional<WriteRule> rule = Optional.empty();
    private boolean keepsAttachments;
    private BooleanSupplier roomForAttachments = () -> true;
    private OptionalLong roomBytesMax = OptionalLong.empty();
    private Predicate<String> keeps = _ -> true;
    private Function<String, RemoteStorage> storages = RemoteStorageProvider::openAny;

    /**
     * Creates a builder. If a starter is present, it supplies a default transport when no transport
     * is added.
     */
    Builder(Supplier<Store> store, Supplier<KeyStore> keys, Optional<Starter> starter) {
      this.store = store;
      this.keys = keys;
      this.starter = starter;
    }

    /**
     * Sets the store for all data of the node. The caller remains responsible for closing the
     * store.
     */
    public Builder store(Store value) {
      store = () -> value;
      return this;
    }

    /** Sets the keys of this device. */
    public Builder keys(KeyStore value) {
      keys = () -> value;
      return this;
    }

    /**
     * Signs this device's writes with a JCA provider, such as a native implementation of Ed25519,
     * instead of the Java implementation. The provider receives the private author key. Signatures
     * of peers are always verified by Pleach. {@code Pleach.open} throws an {@link
     * IllegalArgumentException} if the provider does not create the signatures of RFC 8032.
     */
    public Builder signatureProvider(Provider provider) {
      signing = keyStore -> new ProviderKeyStore(keyStore, provider);
      return this;
    }

    /**
     * Enables the libp2p transport, in addition to any added transports, and sets its listen
     * addresses. This option requires the artifact {@code dev.pleach:pleach}.
     *
     * @param addresses the listen addresses, such as {@code /ip4/0.0.0.0/tcp/4001}, which replace
     *     the default addresses. Without addresses, this device accepts connections only through a
     *     {@linkplain #relay relay}, and cannot be discovered on the local network
     */
    public Builder listen(String... addresses) {
      listen = Optional.of(Stream.of(addresses).map(PeerAddress::new).toList());
      return this;
    }

    /**
     * Makes this device reachable through a relay, in addition to its listen addresses. The option
     * has the effect of {@link Pleach#setRelay} at each start.
     *
     * @throws IllegalArgumentException if the string is not the address of a relay
     */
    public Builder relay(String address) {
      relay = Optional.of(RelayAddress.parse(address));
      return this;
    }

    /**
     * Disables the libp2p transport, which {@link Pleach#open(java.nio.file.Path)} enables by
     * default.
     */
    public Builder offline() {
      isOffline = true;
      return this;
    }

    /** Adds a transport that connects to peers. The transport must use this device's peer key. */
    public Builder transport(Transport transport) {
      return transport(_ -> transport);
    }

    /**
     * Adds a transport that is created with the peer key of this device.
     *
     * @param factory creates the transport; each call of {@link #build} calls the factory once
     */
    public Builder transport(Function<SigningKey, ? extends Transport> factory) {
      transports.add(factory);
      return this;
    }

    /**
     * Sets an admission check that runs for each peer, on every transport, before the handshake. A
     * peer receives no database data until the check has accepted the peer. See {@link Admission}.
     *
     * @param check a function that returns immediately and completes its stage later; the peer is
     *     rejected if the stage fails or does not complete within ten seconds
     */
    public Builder admits(Function<PeerId, ? extends CompletionStage<Boolean>> check) {
      admission =
          transport ->
              scheduler
                  .map(value -> Tasks.newWorker(value, "pleach-admission"))
                  .map(worker -> Admission.of(transport, check, Admission.TIMEOUT, worker))
                  .orElseGet(() -> Admission.of(transport, check));
      return this;
    }

    /**
     * Runs the engine on the given scheduler instead of a dedicated thread. Listeners run on a
     * {@linkplain Scheduler#newWorker worker} of the scheduler. A blocking call throws {@link
     * IllegalStateException} if the scheduler runs no task for 30 seconds while the call waits.
     */
    public Builder scheduler(Scheduler engineScheduler) {
      scheduler = Optional.of(engineScheduler);
      return this;
    }

    /**
     * Sets the sources of elapsed time and of the time of day. The defaults are the system clocks.
     */
    public Builder clocks(Ticker elapsed, WallClock timeOfDay) {
      ticker = elapsed;
      wallClock = timeOfDay;
      return this;
    }

    /** Sets the source of randomness. The default is the system's source. */
    public Builder entropy(Entropy source) {
      entropy = source;
      return this;
    }

    /** Sets the limits and timeouts of the engine. */
    public Builder replica(ReplicaOptions options) {
      replica = options;
      return this;
    }

    /**
     * Sets which collections are synced automatically, in every database. By default, all
     * collections are synced. The other collections are known only by name, and are downloaded when
     * they are requested. A local collection stays until it is evicted.
     *
     * <p>A name must also match the patterns of {@link Database#setSyncedCollections}. Unlike this
     * predicate, patterns let the node start without reading every collection name.
     *
     * @param byName a fast predicate that returns the same result for a name for as long as the
     *     node is open. The predicate may be called on any thread, including the engine thread. If
     *     the predicate throws an exception, the collection is not synced automatically
     */
    public Builder keeps(Predicate<String> byName) {
      keeps = byName;
      return this;
    }

    /** Sets the maximum number of local collections per database. */
    public Builder collectionsMax(int count) {
      collectionsMax = count;
      return this;
    }

    /**
     * Sets whether the node discovers the peers of each database, and dials them again after a
     * restart. With a WebRTC transport, the node joins a signalling room for each database. Peer
     * discovery is enabled by default.
     */
    public Builder findsPeers(boolean isEnabled) {
      findsPeers = isEnabled;
      return this;
    }

    /**
     * Sets the rule that decides which writes take effect in private databases, in addition to the
     * roles. All applications that open a database must use the same rule. Give the rule a
     * {@linkplain WriteRule#withVersion version}, or views and indexes are rebuilt at every start.
     */
    public Builder rule(WriteRule writeRule) {
      rule = Optional.of(writeRule);
      return this;
    }

    /**
     * Sets whether the attachments of all documents are prefetched as soon as a peer has them.
     * Enable this option on a device that should have a complete copy of the data. By default, an
     * attachment is downloaded when it is read.
     */
    public Builder keepsAttachments(boolean isEnabled) {
      keepsAttachments = isEnabled;
      return this;
    }

    /**
     * Sets the disk space check for prefetching attachments, and for taking them over from a peer.
     * Attachments that have not been read on this device wait while the check returns false, so
     * that they do not use up the space that documents need.
     *
     * @param hasSpace returns true if there is enough disk space; called about once per megabyte,
     *     on a thread that may access the disk
     */
    public Builder roomForAttachments(BooleanSupplier hasSpace) {
      roomForAttachments = hasSpace;
      return this;
    }

    /**
     * Sets the size limit of the store in bytes. Above the limit, attachments that were downloaded
     * from other devices are evicted, least recently read first. Unless its database has a host, an
     * attachment is evicted only when a connected peer or a remote storage has a copy. Documents
     * and locally created attachments are never evicted or rejected, so the store can still exceed
     * the limit. {@link Pleach#usage} reports when the limit cannot be met.
     */
    public Builder roomBytesMax(long bytes) {
      roomBytesMax = OptionalLong.of(bytes);
      return this;
    }

    /**
     * Sets the function with which {@link Pleach#syncThrough} opens the storage at an address. The
     * default is {@link RemoteStorageProvider#openAny}. Pleach closes each storage that the
     * function opens.
     */
    public Builder storages(Function<String, RemoteStorage> opener) {
      storages = opener;
      return this;
    }

    /** Returns the configured options. */
    public PleachOptions build() {
      Store opened = store.get(); // First, to reject a second process before it uses the keys.
      KeyStore keyStore = signing.apply(keys.get());
      return new PleachOptions(
          opened,
          keyStore,
          transports(keyStore),
          scheduler,
          ticker,
          wallClock,
          entropy,
          replica,
          collectionsMax,
          findsPeers,
          rule,
          keepsAttachments,
          roomForAttachments,
          roomBytesMax,
          keeps,
          storages,
          relay);
    }

    private List<Transport> transports(KeyStore keyStore) {
      List<Transport> all = new ArrayList<>();
      transports.forEach(factory -> all.add(factory.apply(keyStore.peerKey())));
      if (!isOffline && (listen.isPresent() || (starter.isPresent() && all.isEmpty()))) {
        Starter transportFactory = starter.orElseGet(DefaultAdapters::starter);
        SigningKey key = keyStore.peerKey();
        all.add(
            transportFactory.transport(key, listen.orElseGet(() -> transportFactory.listen(key))));
      }
      return all.stream().map(admission).toList();
    }
  }
}
