package dev.pleach.test.model;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.PurgeIncompleteException;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import dev.pleach.port.StorageException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Replica;
import dev.pleach.simulator.ProcessEndedException;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.ScenarioFailure;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Executes one scenario on a simulated network, and collects the violated invariants. */
final class Run {
  static final String OWNER = "ann";

  /** A quota that is small enough for the host to become full during a scenario. */
  private static final long HOST_QUOTA_BYTES = 4_000;

  final TestNetwork network;
  final Model model = new Model();
  final List<Peer> peers = new ArrayList<>();

  final Set<Milestone> milestones = EnumSet.noneOf(Milestone.class);
  final BlockRecorder recorder;
  final TwinChecks twin;
  private final Scenario scenario;
  private final Map<Invariant, String> violations = new EnumMap<>(Invariant.class);
  private final List<String> steps = new ArrayList<>();

  interface Call {
    void run() throws IOException;
  }

  private Run(Scenario scenario) {
    this.scenario = scenario;
    this.network = TestNetwork.of(scenario.seed());
    this.recorder = new BlockRecorder(network);
    this.twin = new TwinChecks(this);
  }

  static Outcome execute(Scenario scenario) {
    Run run = new Run(scenario);
    try (TestNetwork network = run.network) {
      run.setUp();
      for (Scenario.Operation operation : scenario.operations()) {
        run.attempt(() -> operation.action().perform(run, SeededRandom.of(operation.seed())));
        run.observeAll();
      }
      new FinalChecks(run).check();
    } catch (RuntimeException | ScenarioFailure e) {
      run.reportException(e);
    }
    return new Outcome(run.violations, run.milestones, run.steps, run.network.traceHash());
  }

  private void setUp() {
    if (mayPurge()) {
      recorder.start();
    }
    TestDevice first = network.device(OWNER);
    Database database =
        has(Feature.MEMBERS)
            ? first.pleach().createPrivateDatabase(OWNER)
            : first.pleach().createDatabase();
    peers.add(new Peer(first, database.id()));
    recorder.setDatabase(database.id());
    for (String name : DocumentLocation.COLLECTIONS) {
      database
          .createCollection(name)
          .insertOne(
              Document.of(
                  "_id", DocumentLocation.ACCOUNT, "balance", DocumentLocation.OPENING_BALANCE));
    }
    for (DocumentLocation location : DocumentLocation.ALL) {
      Document document =
          EditActions.newDocument(location).with("text", "Dear ").with("list", List.of(1, 2));
      if (mayPurge()) {
        document = PurgeActions.withInitialValues(document);
      }
      boolean isDecimal =
          has(Feature.DECIMALS) && location.collection().equals(DocumentLocation.JOBS);
      Number sum = isDecimal ? new BigDecimal("-1.00") : Long.valueOf(0);
      database
          .collection(location.collection())
          .insertOne(has(Feature.MISSING_COUNTER) ? document : document.with("sum", sum));
      if (isDecimal && !has(Feature.MISSING_COUNTER)) {
        // A decimal without increments would conflict with a concurrent integer increment.
        database
            .collection(location.collection())
            .updateOne(location.filter(), Update.inc("sum", 1));
      }
    }
    join("bob", Role.ADMIN, "*");
    join("cat", Role.WRITE, has(Feature.PARTIAL_DEVICE) ? DocumentLocation.JOBS : "*");
    if (has(Feature.HOSTING)) {
      HostTerms terms =
          new HostTerms(
              (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
              HOST_QUOTA_BYTES,
              1);
      database.hostAt(host().onStart(pleach -> pleach.hostFor(terms)).address().text(), OWNER);
    }
    network.settle();
    network.disconnectAll();
    observeAll();
  }

  /**
   * Adds a device with an invite from the owner. The device receives data when it connects to a
   * member.
   */
  Peer join(String name, Role role, String syncedCollections) {
    Database database = owner().database();
    Invite invite =
        database.isPrivate()
            ? database.members().invite(InviteTerms.of(role).withName(name))
            : database.invite();
    boolean fetches = has(Feature.ATTACHMENTS) && name.equals("bob");
    TestDevice device = network.device(name, options -> options.keepsAttachments(fetches));
    device.pleach().join(invite, name, List.of(syncedCollections));
    return add(device, database.id());
  }

  Peer add(TestDevice device, DatabaseId database) {
    Peer peer = new Peer(device, database);
    peers.add(peer);
    return peer;
  }

  boolean has(Feature feature) {
    return scenario.features().contains(feature);
  }

  boolean mayPurge() {
    return has(Feature.PURGE) || has(Feature.RETENTION);
  }

  /** Returns true if the author of a block has lost the right to write at some time. */
  boolean isByDemotedMember(Block block) {
    return model.demoted.containsKey(recorder.deviceOf(block.author()));
  }

  /** Calls the engine of a device. Unlike a plain wait, the call fails if the device crashes. */
  <T> T ask(Peer peer, Function<Replica, CompletionStage<T>> call) {
    Replica replica = peer.device.pleach().replica();
    CompletableFuture<T> result = call.apply(replica).toCompletableFuture();
    try {
      replica.scheduler().await(result, Duration.ofHours(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return network.await(result);
  }

  Peer owner() {
    return peers.get(0);
  }

  TestDevice host() {
    return network.device("host");
  }

  /** Chooses a random device. The choice among the first three does not depend on later devices. */
  Peer drawPeer(SeededRandom random) {
    int first = random.nextInt(3);
    int later = random.nextInt(12);
    return peers.get(later >= 3 && later < 3 * (peers.size() - 2) ? 2 + later / 3 : first);
  }

  void log(String step) {
    steps.add(step);
  }

  /** Extends the line of the current step. */
  void logResult(String result) {
    steps.add((steps.isEmpty() ? "" : steps.remove(steps.size() - 1)) + " -> " + result);
  }

  void check(boolean holds, Invariant invariant, Supplier<String> message) {
    if (!holds && !violations.containsKey(invariant)) {
      violations.put(invariant, message.get());
      log("!! " + invariant + " is violated");
    }
  }

  /** Runs a call, and tolerates exceptions from an injected fault or a documented refusal. */
  void attempt(Call call) {
    try {
      call.run();
    } catch (IOException | RuntimeException e) {
      if (isInjected(e) || isRefusal(e)) {
        logResult(e.getClass().getSimpleName());
      } else {
        reportException(e);
      }
    }
    peers.forEach(this::startIfDown);
  }

  private void reportException(Throwable thrown) {
    String description =
        thrown instanceof ScenarioFailure known ? known.reason() : thrown.toString();
    Throwable root = causes(thrown).reduce((outer, inner) -> inner).orElseThrow();
    List<StackTraceElement> frames = Stream.of(root.getStackTrace()).limit(8).toList();
    boolean isEndless = description.startsWith("the network does not settle");
    check(
        false,
        isEndless ? Invariant.SETTLES : Invariant.DOCUMENTED_EXCEPTIONS,
        () -> description + " at " + frames);
  }

  private static Stream<Throwable> causes(Throwable thrown) {
    return Stream.iterate(thrown, cause -> cause != null, Throwable::getCause);
  }

  private boolean isInjected(Throwable thrown) {
    boolean mayFailToStore = has(Feature.FULL_DISK) || has(Feature.CRASHES);
    return causes(thrown)
        .anyMatch(
            cause ->
                cause instanceof ProcessEndedException
                    || (mayFailToStore
                        && (cause instanceof StoreException || cause instanceof StorageException)));
  }

  /** Returns true for the exceptions with which Pleach refuses a call and changes nothing. */
  static boolean isRefusal(Throwable thrown) {
    if (thrown instanceof BulkWriteException bulk) {
      return bulk.failures().values().stream().allMatch(Run::isRefusal);
    }
    return thrown instanceof NotAllowedException
        || thrown instanceof NotAMemberException
        || thrown instanceof PurgeIncompleteException
        || thrown instanceof UnknownCollectionException
        || thrown instanceof InvalidQueryException
        || thrown instanceof InvalidDocumentException;
  }

  private void startIfDown(Peer peer) {
    if (!peer.device.isRunning()) {
      peer.isDiskFull = false;
      peer.device.freeDisk();
      peer.device.start();
    }
  }

  private void observeAll() {
    for (Peer peer : peers) {
      attempt(() -> observe(peer));
    }
  }

  /**
   * Records the writes that are visible on a device, and opens the live queries that the device
   * lacks.
   */
  void observe(Peer peer) {
    Set<Attachment> photos = new HashSet<>();
    for (List<Document> documents : peer.readAll().values()) {
      documents.forEach(document -> model.writesOn(peer.name()).addAll(model.writesIn(document)));
      documents.forEach(document -> document.attachment("photo").ifPresent(photos::add));
    }
    model.attachmentExpiry.observe(peer.name(), photos, network.elapsed());
    if (has(Feature.UNDO) && peer.undo.isEmpty() && !peer.database().localCollections().isEmpty()) {
      peer.undo = Optional.of(peer.database().undoManager());
    }
    if (has(Feature.CONFLICT_HANDLER)) {
      ConflictHandlers.register(peer);
    }
    if (has(Feature.LIVE_QUERIES)) {
      LiveQueries.openMissing(this, peer);
    }
  }

  /** Checks the invariants that hold whenever the network has settled. */
  void checkSettled() {
    for (Peer peer : peers) {
      attempt(() -> QueryChecks.check(this, peer));
      if (mayPurge()) {
        attempt(() -> twin.checkIfChanged(peer));
      }
    }
  }
}
