package dev.pleach.verification.compatibility;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.file.FolderStorageProvider;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.KeyStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.simulator.NetworkConditions;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedClock;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedProcess;
import dev.pleach.simulator.Timeline;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Runs today's build on real data folders, with a simulated network and virtual time. Each folder
 * is a device, and the folder {@code shared} is the sync folder of all devices.
 *
 * <p>The clocks start at a given time, so stored invites do not expire as the files get older. A
 * stored address leads to the running device with that peer id, and never to a real socket. Not
 * thread-safe.
 */
final class StoredDevices implements AutoCloseable {
  /** A store identifies a sync folder by its address, so this is the address of the golden data. */
  static final String SYNC_FOLDER = "folder:/tmp/golden/shared";

  /** Exceeds the longest interval at which Pleach retries anything. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(20);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  private final Path folder;
  private final Timeline timeline = new Timeline();
  private final SeededRandom random = SeededRandom.of(1);
  private final SimulatedNetwork network =
      new SimulatedNetwork(
          timeline, random.split("network"), NetworkConditions.ideal(Duration.ofMillis(5)));
  private final SimulatedClock clock;
  private final Map<Pleach, Device> running = new LinkedHashMap<>();
  private final List<Throwable> uncaught = new ArrayList<>();
  private int starts;
  private boolean isIsolating;

  private record Device(PeerId id, SimulatedProcess process, Store store) {}

  StoredDevices(Path folder, Instant now) {
    this.folder = folder;
    clock =
        new SimulatedClock(
            timeline, Duration.ofMillis(now.toEpochMilli() - SimulatedClock.BEGIN_MILLIS));
  }

  /** Opens the data folder with a name, or creates a new device if that folder does not exist. */
  Pleach start(String name) {
    return start(name, _ -> {});
  }

  private Pleach start(String name, Consumer<PleachOptions.Builder> configuration) {
    Path data = folder.resolve(name);
    SeededRandom entropy = random.split(name).split(++starts);
    KeyStore keys = FileKeyStore.in(data, entropy);
    PeerId id = new PeerId(keys.peerKey().publicKey());
    if (isIsolating) {
      running.values().forEach(other -> network.separate(id, other.id()));
    }
    SimulatedProcess process = new SimulatedProcess(network, id, uncaught::add);
    Store store = SqliteStore.open(data.resolve("pleach.db"));
    PleachOptions.Builder options =
        PleachOptions.builder(store, keys)
            .scheduler(process.scheduler())
            .clocks(timeline, clock)
            .entropy(entropy)
            .transport(new PeerIdTransport(process.transport()))
            .storages(this::openSyncFolder);
    configuration.accept(options);
    Pleach pleach = Pleach.open(options.build());
    running.put(pleach, new Device(id, process, store));
    return pleach;
  }

  /** Starts a device that hosts the databases of all users, with their attachments. */
  Pleach startHost(String name) {
    Pleach host = start(name, options -> options.keepsAttachments(true));
    host.hostFor(
        new HostTerms(
            (_, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1 << 30, 1));
    return host;
  }

  /** Closes a device, which can then be started again. */
  void stop(Pleach pleach) {
    Device device = Objects.requireNonNull(running.remove(pleach));
    try (Store _ = device.store()) {
      pleach.close();
      device.process().kill();
    }
  }

  /** Prevents all connections of the devices that start from now on, until {@link #connectAll}. */
  void isolateNewDevices() {
    isIsolating = true;
  }

  /** Connects each pair of running devices, as the discovery on a local network does. */
  void connectAll() {
    isIsolating = false;
    network.heal();
    List<Device> devices = List.copyOf(running.values());
    for (int i = 0; i < devices.size(); i++) {
      for (Device other : devices.subList(0, i)) {
        Transport transport = devices.get(i).process().transport();
        Stages.ignore(transport.dial(SimulatedNetwork.addressOf(other.id())));
      }
    }
  }

  /** Advances the virtual time. */
  void pass(Duration duration) {
    timeline.runFor(duration);
    if (!uncaught.isEmpty()) {
      throw new AssertionError("a background task has failed", uncaught.getFirst());
    }
  }

  /** Advances the virtual time until an assertion holds, or throws its last failure. */
  void await(Runnable assertion) {
    Duration end = timeline.elapsed().plus(WAIT_MAX);
    while (true) {
      pass(POLL_INTERVAL);
      try {
        assertion.run();
        return;
      } catch (AssertionError e) {
        if (timeline.elapsed().compareTo(end) >= 0) {
          throw e;
        }
      }
    }
  }

  /** Advances the virtual time until a stage has completed, and returns its result. */
  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    if (!timeline.runUntil(future::isDone, WAIT_MAX)) {
      throw new AssertionError("the stage has not completed after " + WAIT_MAX);
    }
    return future.join();
  }

  @Override
  public void close() {
    try {
      pass(Duration.ZERO);
    } finally {
      List.copyOf(running.keySet()).forEach(this::stop);
    }
  }

  private RemoteStorage openSyncFolder(String address) {
    RemoteStorage storage = new FolderStorageProvider().open("folder:" + folder.resolve("shared"));
    return new RemoteStorage(address, storage.contents(), new PolledNames(storage.names()));
  }

  /** Dials the simulated device whose peer id ends an address. */
  private record PeerIdTransport(Transport inner) implements ForwardingTransport {
    @Override
    public boolean canDial(PeerAddress address) {
      return inner.canDial(simulated(address));
    }

    @Override
    public boolean canFollow(PeerAddress hint) {
      return inner.canFollow(simulated(hint));
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return inner.dial(simulated(address));
    }

    private static PeerAddress simulated(PeerAddress address) {
      return new PeerAddress(address.text().replaceFirst("^.*/p2p/", "/simulated/p2p/"));
    }
  }

  /** Omits the watcher of a folder, because a simulation has only one thread. */
  private record PolledNames(NameSystem inner) implements NameSystem {
    @Override
    public SortedMap<String, String> list(String folder) {
      return inner.list(folder);
    }

    @Override
    public Optional<Named> read(String name) {
      return inner.read(name);
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
      return inner.write(name, bytes, last);
    }

    @Override
    public void delete(String name) {
      inner.delete(name);
    }

    @Override
    public void close() {
      inner.close();
    }
  }
}
