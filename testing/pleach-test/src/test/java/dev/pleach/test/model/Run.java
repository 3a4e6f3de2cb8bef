package dev.pleach.test.model;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.StorageException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Replica;
import dev.pleach.simulator.ProcessEndedException;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.ScenarioFailure;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import dev.pleach.test.model.SignIns.Invitation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Executes one scenario on a simulated network, and collects the violated invariants. */
final class Run {
  static final String OWNER = "ann";

  static final int PEERS_MAX = 5;

  final TestNetwork network;
  final Model model = new Model();
  final List<Peer> peers = new ArrayList<>();

  final Set<Milestone> milestones = EnumSet.noneOf(Milestone.class);
  final BlockRecorder recorder;
  final TwinChecks twin;
  final Ledger ledger;
  final Calls calls = new Calls(this);
  final Rights rights = new Rights(this);
  final RuleActions.History rules = new RuleActions.History();
  final SignIns signIns = new SignIns(this);
  final AccountChecks accounts = new AccountChecks(this);
  final InviteExpiries expiries = new InviteExpiries(this);
  final JoinChecks joins = new JoinChecks(this);
  final RevocationProblems problems = new RevocationProblems(this);
  final Erasures erasures = new Erasures(this);
  final Visibility visibility = new Visibility(this);
  final Claims claims = new Claims(this);
  final CopyChecks copies = new CopyChecks(this);
  final AttachmentChecks attachments = new AttachmentChecks(this);
  final SequentialLaw sequential = new SequentialLaw(this);
  final ConservationChecks conservation = new ConservationChecks(this);
  final HostScanChecks scans = new HostScanChecks(this);

  /** The device that has made the most recent write. */
  Peer lastWriter;

  /** The theft whose rules the checks apply. The final checks end the theft. */
  Optional<Theft> theft = Optional.empty();

  /** The device that all steps use instead of a random device, while a thief acts. */
  private Optional<Peer> onlyPeer = Optional.empty();

  private final Scenario scenario;
  private final SeededRandom cacheRandom;
  private final Map<Violation, String> violations = new LinkedHashMap<>();
  private final List<String> steps = new ArrayList<>();

  interface Call {
    void run() throws IOException;
  }

  private Run(Scenario scenario) {
    this.scenario = scenario;
    this.cacheRandom = SeededRandom.of(scenario.seed()).split("caches");
    this.network = TestNetwork.of(scenario.seed());
    this.recorder = new BlockRecorder(network);
    this.twin = new TwinChecks(this);
    this.ledger = new Ledger(recorder);
  }

  static Outcome execute(Scenario scenario) {
    return execute(
        scenario,
        run -> {
          new FinalChecks(run).check();
          if (run.has(Feature.BANDWIDTH) && run.violations.isEmpty()) {
            TrafficCheck.check(run, SeededRandom.of(scenario.seed()).split("traffic"));
          }
        });
  }

  /** Executes a scenario, and then runs a script instead of the final checks. */
  static Outcome execute(Scenario scenario, Consumer<Run> script) {
    Run run = new Run(scenario);
    try (TestNetwork network = run.network) {
      run.setUp();
      scenario.operations().forEach(run::perform);
      script.accept(run);
    } catch (RuntimeException | ScenarioFailure e) {
      run.reportException(e);
    }
    return new Outcome(
        run.violations, run.milestones, run.scans.comparisons, run.steps, run.network.traceHash());
  }

  private void setUp() {
    recorder.start(this::emptySomeCaches);
    if (scenario.seed() % 4 != 0) {
      NetworkInspector.useSmallThresholds(network);
    }
    Setup.perform(this);
    steps.clear();
    observeAll();
  }

  /** Uses a separate random stream, so that the operations of a seed stay the same. */
  private void emptySomeCaches() {
    for (Peer peer : peers) {
      if (has(Feature.LIVE_QUERIES) && cacheRandom.nextInt(8) == 0) {
        peer.replica.ifPresent(NetworkInspector::emptyCache);
      }
    }
  }

  private void perform(Scenario.Operation operation) {
    emptySomeCaches();
    SeededRandom random = SeededRandom.of(operation.seed());
    attempt(() -> operation.action().perform(this, random));
    if (has(Feature.ONLINE)) {
      network.pass(Duration.ofMillis(random.pick(List.of(0, 5, 20, 100, 3_000))));
    }
    attempt(sequential::syncAndCompare);
    observeAll();
  }

  /**
   * Adds a device with an invite from the owner. The device receives data when it connects to a
   * member.
   */
  Peer join(String name, Role role, String syncedCollections) {
    Database database = owner().database();
    Invitation invitation =
        signIns.inviteMember(
            owner(),
            name,
            role,
            () ->
                database.isPrivate()
                    ? database.members().invite(InviteTerms.of(role).withName(name))
                    : database.invite());
    return join(name, invitation, role, syncedCollections);
  }

  Peer join(String name, Invitation invitation, Role role, String syncedCollections) {
    TestDevice device = newDevice(name);
    int position = recorder.size();
    Database database = device.pleach().join(invitation.link(), name, List.of(syncedCollections));
    Peer peer = add(device, database.id(), role);
    signIns.add(peer, invitation, position);
    peer.hasJoinedLate = !ledger.initial.isEmpty();
    return peer;
  }

  TestDevice newDevice(String name) {
    return network.device(
        name,
        options -> {
          options.keepsAttachments(has(Feature.ATTACHMENTS) && name.equals("bob"));
          if (StorageActions.hasLimit(this, name)) {
            options.roomBytesMax(StorageActions.LIMIT_BYTES);
          }
          addWriteRule(options);
        });
  }

  void addWriteRule(PleachOptions.Builder options) {
    if (has(Feature.WRITE_RULES)) {
      options.rule(write -> !write.fields().contains("price") || write.role().mayInvite());
    }
  }

  Peer add(TestDevice device, DatabaseId database, Role role) {
    Peer peer = new Peer(device, database, role);
    peers.add(peer);
    if (isPrivate()) {
      problems.watch(peer);
    }
    return peer;
  }

  boolean has(Feature feature) {
    return scenario.features().contains(feature);
  }

  boolean mayPerform(Action action) {
    return action.weight(scenario.features()) > 0;
  }

  boolean isPrivate() {
    return Stream.of(
                Feature.MEMBERS,
                Feature.ADMINS,
                Feature.RELAY,
                Feature.OWN_DEVICES,
                Feature.WRITE_RULES,
                Feature.STORED_RULES,
                Feature.DELAYED_JOINS,
                Feature.FOLDER_JOINS)
            .anyMatch(this::has)
        || hasAccounts();
  }

  boolean hasAccounts() {
    return Feature.ACCOUNTS.stream().anyMatch(this::has) || has(Feature.THEFT);
  }

  boolean checksJoins() {
    return Feature.JOINS.stream().anyMatch(this::has) && isPrivate();
  }

  boolean usesFolder() {
    return has(Feature.FOLDER) || has(Feature.FOLDER_JOINS);
  }

  boolean hasHost() {
    return has(Feature.HOSTING) || has(Feature.PRIVATE_HOST);
  }

  boolean scansHost() {
    return scenario.features().containsAll(Feature.SCANS);
  }

  /** Creates an empty network in which each device has the peer key of its namesake in this run. */
  TestNetwork newNetwork() {
    TestNetwork other = TestNetwork.of(scenario.seed());
    other.pass(network.elapsed());
    return other;
  }

  boolean staysConnected() {
    return has(Feature.ONLINE) || has(Feature.SEQUENTIAL);
  }

  /** Restores the connections that the scenario has between its steps. */
  void resetLinks() {
    if (staysConnected()) {
      connectAll();
    } else {
      network.disconnectAll();
    }
  }

  /** Connects all devices except those of a thief. */
  void connectAll() {
    network.heal();
    theft.ifPresent(one -> one.thiefDevices().forEach(peer -> network.partition(peer.device)));
  }

  boolean mayFailToStore() {
    return has(Feature.FULL_DISK) || has(Feature.CRASHES) || has(Feature.IN_DOUBT_COMMITS);
  }

  boolean mayPurge() {
    return has(Feature.PURGE) || has(Feature.RETENTION);
  }

  /** Returns true if the author of a block has lost the right to write at some time. */
  boolean isByDemotedMember(Block block) {
    return rights.hasLostAdminRole(recorder.firstDeviceOf(block.cid()));
  }

  /** Calls the engine of a device. Unlike a plain wait, the call fails if the device crashes. */
  <T> T ask(Peer peer, Function<Replica, CompletionStage<T>> call) {
    CompletionStage<T> result = call.apply(peer.device.pleach().replica());
    completesWithin(peer, result, Duration.ofHours(1));
    return network.await(result);
  }

  /** Waits on a device for a stage, and returns true if the stage has completed normally. */
  boolean completesWithin(Peer peer, CompletionStage<?> stage, Duration timeout) {
    CompletableFuture<?> result = stage.toCompletableFuture();
    try {
      peer.device.pleach().replica().scheduler().await(result, timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return result.isDone() && !result.isCompletedExceptionally();
  }

  Peer owner() {
    return peers.get(0);
  }

  TestDevice relay() {
    return network.device("relay");
  }

  TestDevice host() {
    return network.device(model.hostName);
  }

  /** Returns a random generator that depends only on the seed of the scenario and on a name. */
  SeededRandom randomFor(String name) {
    return SeededRandom.of(scenario.seed()).split(name);
  }

  /** Returns the devices that no thief has. */
  List<Peer> honestPeers() {
    return peers.stream()
        .filter(peer -> theft.filter(one -> one.hasTaken(peer)).isEmpty())
        .toList();
  }

  /** Counts the devices to which {@link #PEERS_MAX} applies. A theft has its own limits. */
  int countPeers() {
    return peers.size() - theft.map(Theft::countExtraDevices).orElse(0);
  }

  /** Runs a call during which {@link #drawPeer} chooses only one device. */
  void runAs(Peer peer, Call call) throws IOException {
    onlyPeer = Optional.of(peer);
    try {
      call.run();
    } finally {
      onlyPeer = Optional.empty();
    }
  }

  /**
   * Chooses a random device that no thief has. The choice among the first three does not depend on
   * later devices.
   */
  Peer drawPeer(SeededRandom random) {
    int first = random.nextInt(3);
    int later = random.nextInt(12);
    List<Peer> honest = honestPeers();
    return onlyPeer.orElse(
        honest.get(later >= 3 && later < 3 * (honest.size() - 2) ? 2 + later / 3 : first));
  }

  void log(String step) {
    steps.add(step);
  }

  /** Extends the line of the current step. */
  void logResult(String result) {
    steps.add((steps.isEmpty() ? "" : steps.remove(steps.size() - 1)) + " -> " + result);
  }

  void check(boolean holds, Invariant invariant, Supplier<String> message) {
    if (!holds) {
      fail(invariant, Optional.empty(), message.get());
    }
  }

  void fail(Invariant invariant, Optional<Cause> cause, String message) {
    Violation violation = new Violation(invariant, cause);
    if (violations.putIfAbsent(violation, message) == null) {
      log("!! " + violation + " is violated");
    }
  }

  /** Runs a call, and tolerates exceptions from an injected fault or a documented refusal. */
  void attempt(Call call) {
    try {
      call.run();
    } catch (IOException | RuntimeException e) {
      if (isInjected(e) || Refusals.isRefusal(e)) {
        logResult(e.getClass().getSimpleName());
      } else {
        reportException(e);
      }
    }
    startCrashedDevices();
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
    return causes(thrown)
        .anyMatch(
            cause ->
                cause instanceof ProcessEndedException
                    || (mayFailToStore()
                        && (cause instanceof StoreException || cause instanceof StorageException)));
  }

  void startCrashedDevices() {
    for (Peer peer : peers) {
      if (!peer.device.isRunning()) {
        peer.isDiskFull = false;
        peer.device.freeDisk();
        NetworkInspector.cancelFailureAfterWrite(peer.device);
        peer.device.start();
      }
    }
  }

  private void observeAll() {
    peers.forEach(peer -> peer.closed.addAll(model.dropped));
    expiries.observe();
    conservation.check();
    accounts.checkJoins();
    attempt(joins::checkExpiredInvites);
    theft.ifPresent(one -> attempt(one.checks::check));
    for (Peer peer : peers) {
      attempt(() -> observe(peer));
    }
    network.pass(Duration.ZERO);
    startCrashedDevices();
  }

  /**
   * Records the attachments that are in use on a device, and opens the live queries that the device
   * lacks.
   */
  void observe(Peer peer) {
    if (hasAccounts()) {
      accounts.checkSelf(peer);
    }
    if (has(Feature.ATTACHMENTS)) {
      Set<Attachment> photos = new HashSet<>();
      DocumentLocation.ALL.forEach(
          location ->
              peer.read(location).flatMap(one -> one.attachment("photo")).ifPresent(photos::add));
      model.attachmentExpiry.observe(peer.name(), photos, network.elapsed());
    }
    if (has(Feature.UNDO) && peer.undo.isEmpty() && !peer.database().localCollections().isEmpty()) {
      peer.undo = Optional.of(peer.database().undoManager());
    }
    if (has(Feature.CONFLICT_HANDLER)) {
      ConflictHandlers.register(peer);
    }
    if (has(Feature.LIVE_QUERIES)) {
      LiveQueries.openMissing(this, peer);
      FeedCopy.advanceAll(peer);
    }
  }

  /** Checks the invariants that hold whenever the network has settled. */
  void checkSettled() {
    // A device that has crashed starts during the checks, and has then not settled.
    List<Peer> settled = peers.stream().filter(peer -> peer.device.isRunning()).toList();
    for (Peer peer : peers) {
      attempt(() -> QueryChecks.check(this, peer));
      if (scenario.hasStatusBars() && !peer.isDiskFull) {
        attempt(() -> checkStatusBar(peer));
      }
      if (mayPurge()) {
        attempt(() -> twin.checkIfChanged(peer));
      }
      if (rights.hasDecisions() && !peer.isDiskFull && settled.contains(peer)) {
        attempt(() -> checkRevocations(peer));
      }
    }
  }

  private void checkStatusBar(Peer peer) {
    StatusBar bar = peer.statusBar.orElseGet(() -> new StatusBar(peer));
    peer.statusBar = Optional.of(bar);
    bar.check(this);
  }

  private void checkRevocations(Peer peer) {
    List<DocumentView> views = DocumentView.readAll(this, peer);
    for (DocumentView view : views) {
      rights.check(view, true);
      problems.checkSettled(view);
    }
    conservation.checkSettled(peer, views);
  }
}
