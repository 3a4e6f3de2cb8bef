package dev.pleach.test.removal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.EarlierDatabases;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.ScenarioFailure;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Executes one history on a simulated network, and collects the violated laws. */
final class Simulation {
  static final String FOLDER = "folder:shared";
  static final List<String> COLLECTIONS = List.of("album", "notes");
  static final List<String> EVERY_COLLECTION = List.of("*");

  /** A storage limit that three photos usually exceed. */
  private static final long LIMIT_BYTES = 70_000;

  /** The pauses after a step. A short pause lets the next step overlap with the sync. */
  private static final List<Integer> PAUSES_MILLIS = List.of(0, 40, 2_000, 2_000, 20_000);

  final TestNetwork network;
  final Ledger ledger = new Ledger(this);

  /** The devices that no user has wiped, without the host. */
  final List<Device> devices = new ArrayList<>();

  final DatabaseId databaseId;
  final Optional<TestDevice> host;
  final boolean usesFolder;

  private final Map<Law, String> violations = new EnumMap<>(Law.class);
  private final List<String> steps = new ArrayList<>();
  private int names;

  private Simulation(TestNetwork network, SeededRandom random) {
    this.network = network;
    NetworkInspector.onCommit(network, ledger::onCommit);
    boolean isPrivate = random.chance(0.5);
    usesFolder = random.chance(0.2);
    host = random.chance(0.3) ? Optional.of(startHost()) : Optional.empty();
    log(
        (isPrivate ? "the database is private" : "the database is public")
            + (usesFolder ? ", with a folder" : "")
            + (host.isPresent() ? ", with a host" : ""));
    TestDevice first = start(random, options -> {});
    Pleach pleach = first.pleach();
    Database database =
        isPrivate
            ? EarlierDatabases.create(network, first, "owner", false)
            : ApiBridge.createDatabase(pleach);
    databaseId = database.id();
    add(first, true);
  }

  static History.Outcome execute(History history) {
    SeededRandom random = SeededRandom.of(history.seed()).split("setup");
    Simulation simulation = new Simulation(TestNetwork.of(history.seed()), random);
    try (TestNetwork network = simulation.network) {
      simulation.setUp(random);
      history.operations().forEach(simulation::perform);
      FinalChecks.check(simulation);
    } catch (RuntimeException | ScenarioFailure e) {
      simulation.reportException(e);
    }
    return new History.Outcome(simulation.violations, simulation.steps);
  }

  private TestDevice startHost() {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1L << 30, 1);
    return network
        .device("host", options -> options.keepsAttachments(true))
        .onStart(pleach -> pleach.hostFor(terms));
  }

  private void setUp(SeededRandom random) {
    Device founder = devices.get(0);
    Database database = founder.database();
    for (String name : COLLECTIONS) {
      database.createCollection(name);
      ledger.addCollection(name, database.scope(name));
    }
    host.ifPresent(node -> database.hostAt(node.address().text(), "user"));
    for (int count = random.pick(List.of(3, 3, 3, 4, 4, 5)); devices.size() < count; ) {
      boolean belongsToOwner = devices.size() < 2 || !databaseId.isPrivate() || random.chance(0.6);
      join(founder, start(random, options -> {}), belongsToOwner, drawPatterns(random, 0.8));
    }
    network.pass(Duration.ofSeconds(10));
  }

  /** Starts a device without a database, which may prefetch attachments and may have a limit. */
  TestDevice start(SeededRandom random, Consumer<PleachOptions.Builder> more) {
    boolean prefetches = random.chance(0.4);
    boolean hasLimit = random.chance(0.35);
    String name = newName("device");
    log(name + " is new" + (prefetches ? ", prefetches" : "") + (hasLimit ? ", has a limit" : ""));
    TestDevice device =
        network.device(
            name,
            options -> {
              options.keepsAttachments(prefetches);
              if (hasLimit) {
                options.roomBytesMax(LIMIT_BYTES);
              }
              more.accept(options);
            });
    return usesFolder ? device.onStart(pleach -> pleach.syncThrough(FOLDER)) : device;
  }

  Device add(TestDevice simulated, boolean belongsToOwner) {
    Device device = new Device(simulated, databaseId, belongsToOwner);
    devices.add(device);
    return device;
  }

  /** Lets a new device join with an invite from a device of the owner. */
  Device join(Device inviter, TestDevice joiner, boolean belongsToOwner, List<String> patterns) {
    log(joiner + " joins for " + patterns + (belongsToOwner ? "" : " as another member"));
    Database database = inviter.database();
    Invite invite;
    if (!database.isPrivate()) {
      invite = database.invite();
    } else if (belongsToOwner) {
      invite = database.members().inviteOwnDevice(Optional.empty());
    } else {
      invite = database.members().invite(InviteTerms.of(Role.WRITE).withName(joiner.name()));
    }
    joiner.pleach().join(invite, joiner.name(), patterns);
    return add(joiner, belongsToOwner);
  }

  /** Stops a device permanently, so that its copies no longer count. */
  void wipe(Device device) {
    log(device + " is wiped");
    ledger.beforeWipe(device);
    device.simulated.crash();
    devices.remove(device);
  }

  static List<String> drawPatterns(SeededRandom random, double chanceOfAll) {
    return random.chance(chanceOfAll)
        ? EVERY_COLLECTION
        : random.pick(List.of(List.of("album"), List.of("notes"), List.<String>of()));
  }

  /** Chooses a device that satisfies a condition, or returns empty if there is none. */
  Optional<Device> drawDevice(SeededRandom random, Predicate<Device> condition) {
    int first = random.nextInt(60);
    return Stream.iterate(first, index -> index + 1)
        .limit(devices.size())
        .map(index -> devices.get(index % devices.size()))
        .filter(condition)
        .findFirst();
  }

  String newName(String prefix) {
    return prefix + ++names;
  }

  /** Connects all devices except the partitioned ones. */
  void resetLinks() {
    network.heal();
    devices.stream()
        .filter(device -> device.isPartitioned)
        .forEach(device -> network.partition(device.simulated));
  }

  void cancelCrashes() {
    devices.forEach(device -> NetworkInspector.disk(device.simulated).crashNoMore());
  }

  private void perform(History.Operation operation) {
    SeededRandom random = SeededRandom.of(operation.seed());
    Duration pause = Duration.ofMillis(random.pick(PAUSES_MILLIS));
    try {
      operation.action().body.perform(this, random);
    } catch (UnknownCollectionException | NotAMemberException | PeerTimeoutException e) {
      logResult(e.getClass().getSimpleName());
    } catch (IOException | RuntimeException e) {
      if (devices.stream().allMatch(device -> device.simulated.isRunning())) {
        reportException(e);
      }
    }
    startCrashedDevices();
    network.pass(pause);
    startCrashedDevices();
    logResult(pause.toMillis() + " ms pass");
    ledger.checkCopies();
  }

  void startCrashedDevices() {
    for (Device device : devices) {
      if (!device.simulated.isRunning()) {
        log(device + " has crashed, and starts");
        device.simulated.start();
      }
    }
  }

  private void reportException(Throwable thrown) {
    Throwable root = thrown;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    fail(
        Law.DOCUMENTED_EXCEPTIONS,
        (thrown instanceof ScenarioFailure known ? known.reason() : thrown.toString())
            + " at "
            + Stream.of(root.getStackTrace()).limit(8).toList());
  }

  void log(String step) {
    steps.add(step);
  }

  /** Extends the line of the current step. */
  void logResult(String result) {
    steps.add(steps.remove(steps.size() - 1) + " -> " + result);
  }

  void fail(Law law, String message) {
    if (violations.putIfAbsent(law, message) == null) {
      log("!! " + law + " is violated");
    }
  }
}
