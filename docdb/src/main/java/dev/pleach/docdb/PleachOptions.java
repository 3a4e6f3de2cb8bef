package dev.pleach.docdb;

import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.internal.catalog.Defaults;
import dev.pleach.docdb.internal.lane.Tasks;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Admission;
import dev.pleach.replica.ReplicaOptions;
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
 * What a {@link Pleach} is opened with. Store and keys stay their maker's and may be used for the
 * next one; transports are started here, so they are closed here too.
 *
 * @param store where everything is kept; no other replica may use it at the same time
 * @param keys the peer key and the author key
 * @param transports how peers are reached; none to stay alone
 * @param scheduler the engine's lane; if empty, a daemon thread is made for it
 * @param ticker elapsed time
 * @param wallClock the time of day: of values written concurrently the later shows
 * @param entropy makes the ids of documents and databases
 * @param replica limits and times of the engine
 * @param collectionsMax how many collections of a database are joined here; further ones are left
 *     out ({@link Database#collectionsLeftOut}), and none that was joined before makes way
 * @param findsPeers whether the peers of each database find each other, over the transports that
 *     carry messages, and are remembered over restarts; without it only those are dialled that the
 *     application names
 * @param rule which writes count in closed databases, beyond what roles say
 * @param keepsAttachments whether the attachments of all documents are brought here as soon as a
 *     peer has them, and not only when they are read
 * @param roomForAttachments whether there is room for those that nobody has read here; they wait
 *     while there is none
 * @param roomBytesMax what the store is to take at most ({@link Builder#roomBytesMax})
 * @param keeps which collections come here by themselves, by their names ({@link Builder#keeps})
 * @param storages opens the storage at an address for {@link Pleach#via}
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
    Function<String, RemoteStorage> storages) {
  private static final int COLLECTIONS_MAX = 4_096;

  /** Copies the list. */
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

  /** Creates options that open storages through the installed providers. */
  public PleachOptions(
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
      Predicate<String> keeps) {
    this(
        store,
        keys,
        transports,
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
        RemoteStorageProvider::openAny);
  }

  /** As the other; the store takes what room it needs, and all collections are kept. */
  public PleachOptions(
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
      BooleanSupplier roomForAttachments) {
    this(
        store,
        keys,
        transports,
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
        OptionalLong.empty(),
        name -> true);
  }

  /** As the other; there is always room for attachments. */
  public PleachOptions(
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
      boolean keepsAttachments) {
    this(
        store,
        keys,
        transports,
        scheduler,
        ticker,
        wallClock,
        entropy,
        replica,
        collectionsMax,
        findsPeers,
        rule,
        keepsAttachments,
        () -> true);
  }

  /** As the other; attachments come when they are read. */
  public PleachOptions(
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
      Optional<WriteRule> rule) {
    this(
        store,
        keys,
        transports,
        scheduler,
        ticker,
        wallClock,
        entropy,
        replica,
        collectionsMax,
        findsPeers,
        rule,
        false);
  }

  /** As the other, without a rule. */
  public PleachOptions(
      Store store,
      KeyStore keys,
      List<Transport> transports,
      Optional<Scheduler> scheduler,
      Ticker ticker,
      WallClock wallClock,
      Entropy entropy,
      ReplicaOptions replica,
      int collectionsMax,
      boolean findsPeers) {
    this(
        store,
        keys,
        transports,
        scheduler,
        ticker,
        wallClock,
        entropy,
        replica,
        collectionsMax,
        findsPeers,
        Optional.empty());
  }

  /** As the other, and peers find each other. */
  public PleachOptions(
      Store store,
      KeyStore keys,
      List<Transport> transports,
      Optional<Scheduler> scheduler,
      Ticker ticker,
      WallClock wallClock,
      Entropy entropy,
      ReplicaOptions replica,
      int collectionsMax) {
    this(
        store,
        keys,
        transports,
        scheduler,
        ticker,
        wallClock,
        entropy,
        replica,
        collectionsMax,
        true);
  }

  /** Begins with a store and keys; all else has a default. */
  public static Builder builder(Store store, KeyStore keys) {
    return new Builder(() -> store, () -> keys, Optional.empty());
  }

  /** Collects options. For one thread. */
  public static final class Builder {
    private final Optional<Starter> starter;
    private Supplier<Store> store;
    private Supplier<KeyStore> keys;
    private Optional<List<PeerAddress>> listen = Optional.empty();
    private boolean isOffline;
    private UnaryOperator<Transport> admission = transport -> transport;
    private final List<Transport> transports = new ArrayList<>();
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
    private Predicate<String> keeps = name -> true;
    private Function<String, RemoteStorage> storages = RemoteStorageProvider::openAny;

    /** With a starter there is a transport though none is given. */
    Builder(Supplier<Store> store, Supplier<KeyStore> keys, Optional<Starter> starter) {
      this.store = store;
      this.keys = keys;
      this.starter = starter;
    }

    /** Sets where everything is kept; it stays its maker's to close. */
    public Builder store(Store given) {
      store = () -> given;
      return this;
    }

    /** Sets the keys of this device. */
    public Builder keys(KeyStore given) {
      keys = () -> given;
      return this;
    }

    /**
     * Reaches peers over libp2p, beside the transports that are given, and listens at these
     * addresses. Needs the artifact {@code dev.pleach:pleach}.
     *
     * @param addresses such as {@code /ip4/0.0.0.0/tcp/4001}, or a relay's with {@code
     *     /p2p-circuit}; with none this device dials only, and is not found on the local network
     */
    public Builder listen(String... addresses) {
      listen = Optional.of(Stream.of(addresses).map(PeerAddress::new).toList());
      return this;
    }

    /** Leaves out libp2p, which {@link Pleach#open(java.nio.file.Path)} has otherwise. */
    public Builder offline() {
      isOffline = true;
      return this;
    }

    /** Adds a way to reach peers. */
    public Builder transport(Transport transport) {
      transports.add(transport);
      return this;
    }

    /**
     * Asks about each peer, on every transport, before it is greeted: until the answer is yes it
     * gets nothing of databases. See {@link Admission}.
     *
     * @param check returns at once and answers later; a failure, or no answer within ten seconds,
     *     means no
     */
    public Builder admits(Function<PeerId, ? extends CompletionStage<Boolean>> check) {
      admission =
          transport ->
              scheduler
                  .map(given -> Tasks.newWorker(given, "pleach-admission"))
                  .map(worker -> Admission.of(transport, check, Admission.TIMEOUT, worker))
                  .orElseGet(() -> Admission.of(transport, check));
      return this;
    }

    /**
     * Runs the engine on the given scheduler instead of a thread of its own. Listeners run on a
     * {@linkplain Scheduler#newWorker worker} of the scheduler. A blocking call throws {@link
     * IllegalStateException} if the scheduler runs no task for 30 seconds while the call waits.
     */
    public Builder scheduler(Scheduler lane) {
      scheduler = Optional.of(lane);
      return this;
    }

    /** Sets both clocks, which are otherwise the machine's. */
    public Builder clocks(Ticker elapsed, WallClock timeOfDay) {
      ticker = elapsed;
      wallClock = timeOfDay;
      return this;
    }

    /** Sets the source of chance, which is otherwise the machine's. */
    public Builder entropy(Entropy source) {
      entropy = source;
      return this;
    }

    /** Sets limits and times of the engine. */
    public Builder replica(ReplicaOptions options) {
      replica = options;
      return this;
    }

    /**
     * Sets which collections come here by themselves, in every database; otherwise all do. The
     * others are known by name and come when they are asked for. What is here stays until it is
     * dropped. A name has to match the patterns of {@link Database#keep} too; with those a start
     * need not read every name.
     *
     * @param byName quick, and with the same answer for a name as long as the node is open; called
     *     on any thread, the engine's too. If it throws, the collection is not kept
     */
    public Builder keeps(Predicate<String> byName) {
      keeps = byName;
      return this;
    }

    /** Sets how many collections of a database may be here. */
    public Builder collectionsMax(int count) {
      collectionsMax = count;
      return this;
    }

    /**
     * Sets whether the peers of each database find each other, which they do otherwise, and are
     * dialled again after a restart.
     */
    public Builder findsPeers(boolean isWanted) {
      findsPeers = isWanted;
      return this;
    }

    /**
     * Sets which writes count in closed databases, beyond what roles say. All programs that open
     * one need the same rule. Give the rule a {@linkplain WriteRule#withVersion version}, or views
     * and indexes are rebuilt at every start.
     */
    public Builder rule(WriteRule one) {
      rule = Optional.of(one);
      return this;
    }

    /**
     * Brings the attachments of all documents here as soon as a peer has them, for a device that is
     * to have everything. Otherwise they come when they are read.
     */
    public Builder keepsAttachments(boolean isWanted) {
      keepsAttachments = isWanted;
      return this;
    }

    /**
     * Lets attachments that nobody has read here wait while there is no room for them, so that
     * documents do not want for it.
     *
     * @param hasRoom asked about once for each megabyte, on a thread where it may look at a disk
     */
    public Builder roomForAttachments(BooleanSupplier hasRoom) {
      roomForAttachments = hasRoom;
      return this;
    }

    /**
     * Sets what the store is to take at most. Above it attachments go that came from others, the
     * least recently read first; documents and attachments that were put here never do, and are
     * never refused. {@link Pleach#usage} says if the limit cannot be kept.
     */
    public Builder roomBytesMax(long bytes) {
      roomBytesMax = OptionalLong.of(bytes);
      return this;
    }

    /**
     * Sets the function with which {@link Pleach#via} opens the storage at an address. The default
     * is {@link RemoteStorageProvider#openAny}. Pleach closes each storage that the function opens.
     */
    public Builder storages(Function<String, RemoteStorage> opener) {
      storages = opener;
      return this;
    }

    /** Returns the options. */
    public PleachOptions build() {
      Store opened = store.get(); // first: it refuses a second process before keys are touched
      KeyStore own = keys.get();
      return new PleachOptions(
          opened,
          own,
          transports(own),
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
          storages);
    }

    private List<Transport> transports(KeyStore own) {
      List<Transport> all = new ArrayList<>(transports);
      if (!isOffline && (listen.isPresent() || (starter.isPresent() && all.isEmpty()))) {
        Starter maker = starter.orElseGet(Defaults::starter);
        SigningKey key = own.peerKey();
        all.add(maker.transport(key, listen.orElseGet(() -> maker.listen(key))));
      }
      return all.stream().map(admission).toList();
    }
  }
}
