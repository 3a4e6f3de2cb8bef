package dev.pleach.simulator;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Member;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.simulator.internal.storage.DiskUnavailableException;
import dev.pleach.simulator.internal.storage.PowerCutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;

/**
 * Runs a scenario with five devices and a private database. The first device creates the database
 * and invites the other devices. The given steps then run, and at the end all devices are running
 * and connected.
 *
 * <p>A step is a number of four or five digits. The leading digits select the kind of step, and the
 * last three digits are the acting device, the target device and an argument. The database has one
 * key per collection if any step limits a reader.
 */
final class PrivateDatabaseScenario {
  static final int DEVICES = 5;

  private static final Duration FINAL_WAIT = Duration.ofSeconds(20);
  private static final int DOCUMENTS = 2;

  /** The argument digit of an invite or grant that gives read access to only one collection. */
  private static final int READ_ONE = 3;

  /** The kinds of step, each with its relative frequency. */
  private enum Kind {
    WAIT(4),
    WRITE(10),
    INVITE(1),
    GRANT(2),
    REVOKE(2),
    INVITE_OWN_DEVICE(1),
    REMOVE_DEVICE(1),
    DELETE(1),
    PARTITION(3),
    HEAL(2),
    RESTART(1),
    CRASH(1),
    WAIT_LONG(1),
    DISK_OUTAGE(2),
    LIMIT_READER(4);

    private final int weight;

    Kind(int weight) {
      this.weight = weight;
    }
  }

  private final PrivateDatabasePeer.ScenarioContext context =
      new PrivateDatabasePeer.ScenarioContext();
  private final List<Integer> steps;
  private final boolean hasKeyPerCollection;
  private final SimulatedWorld world;
  private final List<SimulatedHost> hosts = new ArrayList<>();

  /** The markers that each device has written durably, by collection. */
  private final Map<SimulatedHost, Map<String, Set<String>>> written = new HashMap<>();

  /**
   * The markers of a member that were visible on the first device when that device revoked a right
   * of the member.
   */
  private final Map<String, Set<String>> visibleAtRevocation = new TreeMap<>();

  private boolean onlyFirstDeviceRevoked = true;
  private int markerCount;

  /** Returns a generator of steps that follows the frequencies of the kinds. */
  static Arbitrary<Integer> anyStep(boolean limitsReaders) {
    List<Tuple.Tuple2<Integer, Integer>> kinds =
        Stream.of(Kind.values())
            .filter(kind -> limitsReaders || kind != Kind.LIMIT_READER)
            .map(kind -> Tuple.of(kind.weight, kind.ordinal()))
            .toList();
    Arbitrary<Integer> rest =
        Arbitraries.integers().between(0, 999).withDistribution(RandomDistribution.uniform());
    return Combinators.combine(Arbitraries.frequency(kinds), rest)
        .as((kind, digits) -> kind * 1_000 + digits);
  }

  private PrivateDatabaseScenario(List<Integer> steps) {
    this.steps = steps;
    this.hasKeyPerCollection = steps.stream().anyMatch(step -> kind(step) == Kind.LIMIT_READER);
    this.world = new SimulatedWorld(1, NetworkConditions.ideal(Duration.ofMillis(40)));
  }

  /**
   * Runs a scenario.
   *
   * @throws SimulationFailedException if data is lost or the devices differ at the end; the message
   *     contains the command that replays the scenario
   */
  static void runScenario(List<Integer> steps) {
    runScenario(steps, true);
  }

  /**
   * Runs a scenario, optionally without the final writes.
   *
   * @param everybodyWrites whether every device with write access writes once more after all
   *     devices have reconnected
   */
  static void runScenario(List<Integer> steps, boolean everybodyWrites) {
    PrivateDatabaseScenario scenario = new PrivateDatabaseScenario(steps);
    try {
      scenario.run(everybodyWrites);
    } catch (RuntimeException | StackOverflowError e) {
      throw new SimulationFailedException(e.getMessage() + scenario.describe(), e);
    }
  }

  private String describe() {
    return "\n  "
        + steps.stream()
            .map(PrivateDatabaseScenario::describeStep)
            .collect(Collectors.joining("\n  "))
        + "\nreplay: ./mvnw -pl testing/simulator -am -Dsurefire.failIfNoSpecifiedTests=false"
        + " -Dtest=PrivateDatabaseProperties -Dpleach.simulator.story="
        + steps.stream().map(String::valueOf).collect(Collectors.joining(","))
        + " test";
  }

  private static String describeStep(int step) {
    return kind(step)
        + " by "
        + actorIndex(step)
        + " to "
        + targetIndex(step)
        + ", "
        + argument(step);
  }

  private static Kind kind(int step) {
    return Kind.values()[step / 1_000];
  }

  private static int actorIndex(int step) {
    return step / 100 % 10 % DEVICES;
  }

  private static int targetIndex(int step) {
    return step / 10 % 10 % DEVICES;
  }

  private static int argument(int step) {
    return step % 10;
  }

  private void run(boolean everybodyWrites) {
    for (int i = 0; i < DEVICES; i++) {
      SimulatedHost host = world.host("device" + i, context.engine());
      hosts.forEach(host::follow);
      hosts.add(host);
      written.put(host, new TreeMap<>());
    }
    hosts.get(0).start();
    world.await(peer(hosts.get(0)).createDatabase(context, hasKeyPerCollection));
    hosts.subList(1, DEVICES).forEach(SimulatedHost::start);
    world.runFor(Duration.ofSeconds(1));
    inviteAll();
    steps.forEach(this::runStep);
    world.network().heal();
    hosts.forEach(host -> host.disk().crashNoMore());
    hosts.forEach(host -> host.disk().endOutage());
    hosts.stream().filter(host -> !host.isUp()).forEach(SimulatedHost::start);
    if (everybodyWrites) {
      world.runFor(FINAL_WAIT);
      hosts.forEach(this::writeAndWait);
    }
    PrivateDatabaseChecker checker =
        new PrivateDatabaseChecker(world, hosts, context, this::documents);
    checker.awaitConvergence();
    world.runFor(FINAL_WAIT);
    checker.awaitConvergence();
    checkNothingIsLost();
    if (hasKeyPerCollection) {
      checker.checkKeys();
    }
    hosts.forEach(SimulatedHost::checkDisk);
  }

  private void writeAndWait(SimulatedHost host) {
    write(host, 0);
    world.runFor(Duration.ofSeconds(2));
  }

  /**
   * Invites the initial members: an admin, two writers and a relay. If the database has one key per
   * collection, a limited reader replaces one writer.
   */
  private void inviteAll() {
    List<Role> roles = List.of(Role.ADMIN, Role.WRITE, Role.WRITE, Role.RELAY);
    for (int i = 1; i < DEVICES; i++) {
      boolean isLimited = hasKeyPerCollection && i == 3;
      invite(hosts.get(0), hosts.get(i), isLimited ? READ_ONE : 2 * roles.get(i - 1).ordinal());
    }
    world.runFor(Duration.ofSeconds(2));
  }

  private void runStep(int step) {
    SimulatedHost actor = hosts.get(actorIndex(step));
    SimulatedHost target = hosts.get(targetIndex(step));
    int argument = argument(step);
    switch (kind(step)) {
      case WAIT -> world.runFor(Duration.ofMillis(100L * argument * argument));
      case WAIT_LONG -> world.runFor(Duration.ofSeconds(10));
      case PARTITION -> partition(step);
      case HEAL -> world.network().heal();
      case RESTART -> restart(actor);
      case DISK_OUTAGE -> startDiskOutage(actor, targetIndex(step), argument);
      case CRASH -> {
        if (actor.isUp()) {
          actor.crashAtCommit(1 + argument / 2, CrashPoint.values()[argument % 2]);
        }
      }
      default -> {
        if (actor.isUp()) {
          runAction(kind(step), actor, target, argument);
        }
      }
    }
  }

  private void runAction(Kind kind, SimulatedHost actor, SimulatedHost target, int argument) {
    switch (kind) {
      case WRITE -> write(actor, argument);
      case DELETE ->
          edit(
              actor,
              collection(argument),
              "short-lived",
              (editor, current) -> editor.clear(),
              text -> {});
      case INVITE -> invite(actor, target, argument);
      case INVITE_OWN_DEVICE ->
          invite(
              actor,
              target,
              secret ->
                  members ->
                      members.write(
                          (entries, state) ->
                              List.of(
                                  entries.inviteOwnDevice(state, OptionalLong.empty(), secret))));
      case REMOVE_DEVICE -> removeDevice(actor, target);
      case LIMIT_READER ->
          changeRole(actor, target, Optional.of(Role.READ), selectScopes(actor, 1 + argument % 3));
      case REVOKE -> changeRole(actor, target, Optional.empty(), Set.of());
      default -> changeRole(actor, target, role(argument), restrictedScopes(actor, argument));
    }
  }

  private void partition(int step) {
    List<SimulatedHost> group = new ArrayList<>();
    for (int i = 0; i < DEVICES; i++) {
      if ((step % 1_000 >> i & 1) == 1) {
        group.add(hosts.get(i));
      }
    }
    world
        .network()
        .separate(
            group.stream().map(SimulatedHost::peerId).toList(),
            hosts.stream()
                .filter(host -> !group.contains(host))
                .map(SimulatedHost::peerId)
                .toList());
  }

  /** Makes the disk temporarily unavailable, either immediately or from a future commit. */
  private void startDiskOutage(SimulatedHost host, int minutes, int argument) {
    if (argument % 3 == 0) {
      host.disk().startOutage();
    } else {
      host.disk().scheduleOutage(1 + argument / 3, CrashPoint.values()[argument % 3 - 1]);
    }
    world.timeline().after(Duration.ofMinutes(minutes), host.disk()::endOutage);
  }

  private static void restart(SimulatedHost host) {
    host.disk().endOutage();
    host.disk().crashNoMore();
    if (host.isUp()) {
      host.stop();
    }
    host.start();
  }

  static PrivateDatabasePeer peer(SimulatedHost host) {
    return (PrivateDatabasePeer) host.peer();
  }

  static Optional<ScopeMembership> scope(SimulatedHost host, String collection) {
    return host.isUp() ? peer(host).collection(collection) : Optional.empty();
  }

  private static String collection(int argument) {
    return PrivateDatabasePeer.COLLECTIONS.get(argument % 2);
  }

  private static Optional<Role> role(int argument) {
    return Optional.of(Role.values()[argument / 2 % Role.values().length]);
  }

  /**
   * Returns the collections that a role is restricted to. Some writers may write only one
   * collection, and some readers may read only one collection.
   */
  private Set<ScopeId> restrictedScopes(SimulatedHost host, int argument) {
    boolean isWriter = role(argument).equals(Optional.of(Role.WRITE)) && argument % 2 == 1;
    return selectScopes(host, isWriter || hasKeyPerCollection && argument == READ_ONE ? 1 : 0);
  }

  /** Returns the collections that a bit mask selects. */
  private static Set<ScopeId> selectScopes(SimulatedHost host, int bits) {
    return IntStream.range(0, 2)
        .filter(i -> (bits >> i & 1) == 1)
        .mapToObj(i -> scope(host, collection(i)))
        .flatMap(scope -> scope.map(ScopeMembership::scopeId).stream())
        .collect(Collectors.toSet());
  }

  /**
   * Writes the labels (collection names) that a limited reader needs. Returns false if required
   * labels could not be written.
   */
  private boolean writeLabels(SimulatedHost actor, Optional<Role> role, Set<ScopeId> scopes) {
    return scopes.isEmpty()
        || !role.equals(Optional.of(Role.READ))
        || tryCall(
                actor,
                peer ->
                    peer.members(
                            members ->
                                members.write(
                                    (entries, state) -> peer.labels(entries, state, scopes)))
                        .thenApply(done -> true))
            .isPresent();
  }

  /**
   * Calls a device and returns the result. Returns empty if the device is down or crashes, if its
   * disk is unavailable, or if the device lacks permission.
   */
  private <T> Optional<T> tryCall(
      SimulatedHost host, Function<PrivateDatabasePeer, CompletionStage<T>> operation) {
    if (!host.isUp()) {
      return Optional.empty();
    }
    CompletableFuture<T> future;
    try {
      future = operation.apply(peer(host)).toCompletableFuture();
    } catch (PowerCutException | DiskUnavailableException e) {
      return Optional.empty();
    }
    int crashes = host.crashes();
    if (!world.runUntil(
        () -> future.isDone() || host.crashes() > crashes, SimulatedWorld.ANSWER_MAX)) {
      throw new SimulationFailedException(host + " did not respond");
    }
    if (!future.isDone() || host.crashes() > crashes) {
      return Optional.empty();
    }
    return future
        .handle(
            (value, failure) -> {
              if (failure != null && !isExpected(failure)) {
                throw new SimulationFailedException("a call failed: " + failure, failure);
              }
              return Optional.ofNullable(value);
            })
        .join();
  }

  private static boolean isExpected(Throwable failure) {
    return Stream.of(failure, failure.getCause())
        .anyMatch(e -> e instanceof NotAllowedException || e instanceof DiskUnavailableException);
  }

  private interface Edit {
    void apply(DocumentEditor editor, DocumentSnapshot current);
  }

  private void edit(
      SimulatedHost actor, String collection, String document, Edit edit, Consumer<String> done) {
    scope(actor, collection)
        .flatMap(
            scope ->
                tryCall(actor, peer -> peer.replica().edit(scope.document(document), edit::apply)))
        .ifPresent(result -> done.accept(collection));
  }

  /**
   * Writes a unique marker as a key of the map, a character of the text and an element of the list.
   */
  private void write(SimulatedHost actor, int argument) {
    String marker = Character.toString(0x4e00 + markerCount++);
    edit(
        actor,
        collection(argument),
        "document" + argument / 2 % DOCUMENTS,
        (editor, current) -> {
          editor.set(Path.of(marker), Value.of(true));
          int characters = Markers.text(current).length();
          editor.insertText(Path.of(Markers.TEXT), characters * argument / 9, marker);
          int elements = Markers.list(current).size();
          editor.insertAt(
              Path.of(Markers.LIST), elements * (9 - argument) / 9, List.of(Value.of(marker)));
        },
        collection ->
            written.get(actor).computeIfAbsent(collection, any -> new TreeSet<>()).add(marker));
    edit(
        actor,
        collection(argument),
        "short-lived",
        (editor, current) -> editor.set(Path.of("map", marker), Value.of(argument)),
        collection -> {});
  }

  private interface InviteAction {
    Function<MembersHandle, CompletionStage<Void>> withSecret(byte[] secret);
  }

  private void invite(SimulatedHost actor, SimulatedHost target, InviteAction inviteAction) {
    byte[] secret = new byte[32];
    world.chance("invites").split(markerCount++).fill(secret);
    Optional<Boolean> isInvited =
        tryCall(
            actor, peer -> peer.members(inviteAction.withSecret(secret)).thenApply(done -> true));
    if (isInvited.isPresent() && target.isUp()) {
      tryCall(target, peer -> peer.members(members -> members.accept(secret, target.name())));
    }
  }

  private void invite(SimulatedHost actor, SimulatedHost target, int argument) {
    Set<ScopeId> scopes = restrictedScopes(actor, argument);
    if (!writeLabels(actor, role(argument), scopes)) {
      return;
    }
    invite(
        actor,
        target,
        secret ->
            members ->
                members.write(
                    (entries, state) ->
                        List.of(
                            entries.invite(
                                state,
                                role(argument).orElseThrow(),
                                scopes,
                                OptionalLong.empty(),
                                target.name(),
                                secret))));
  }

  private void changeRole(
      SimulatedHost actor, SimulatedHost target, Optional<Role> role, Set<ScopeId> scopes) {
    Optional<Member> member =
        tryCall(actor, peer -> peer.members(MembersHandle::state))
            .flatMap(state -> state.member(key(target)));
    if (member.isPresent() && writeLabels(actor, role, scopes)) {
      Cid id = member.get().id();
      Map<String, Set<String>> visible = visibleMarkers(actor, member.get());
      tryCall(
              actor,
              peer ->
                  peer.members(members -> members.decide(id, role, scopes)).thenApply(done -> true))
          .ifPresent(done -> recordRevocation(actor, visible));
    }
  }

  private void removeDevice(SimulatedHost actor, SimulatedHost target) {
    Optional<Member> member =
        tryCall(actor, peer -> peer.members(MembersHandle::state))
            .flatMap(state -> state.member(key(target)));
    if (member.isPresent()) {
      Map<String, Set<String>> visible = visibleMarkers(actor, member.get());
      tryCall(
              actor,
              peer ->
                  peer.members(members -> members.removeDevice(key(target)))
                      .thenApply(done -> true))
          .ifPresent(done -> recordRevocation(actor, visible));
    }
  }

  private void recordRevocation(SimulatedHost actor, Map<String, Set<String>> visible) {
    onlyFirstDeviceRevoked &= actor.equals(hosts.get(0));
    visible.forEach(
        (collection, memberMarkers) ->
            visibleAtRevocation
                .computeIfAbsent(collection, any -> new TreeSet<>())
                .addAll(memberMarkers));
  }

  /**
   * Returns the markers written by a member's devices that are visible on the given device, by
   * collection.
   */
  private Map<String, Set<String>> visibleMarkers(SimulatedHost at, Member member) {
    Map<String, Set<String>> visible = new TreeMap<>();
    for (String collection : PrivateDatabasePeer.COLLECTIONS) {
      Set<String> markersOnDevice = markers(at, collection);
      Set<String> own = new TreeSet<>();
      for (SimulatedHost host : hosts) {
        if (member.devices().stream().anyMatch(device -> device.key().equals(key(host)))) {
          own.addAll(written.get(host).getOrDefault(collection, Set.of()));
        }
      }
      own.retainAll(markersOnDevice);
      visible.put(collection, own);
    }
    return visible;
  }

  static PublicKey key(SimulatedHost host) {
    return host.peerId().key();
  }

  private List<DocumentSnapshot> documents(SimulatedHost host, String collection) {
    List<DocumentSnapshot> documents = new ArrayList<>();
    Optional<ScopeMembership> scope = scope(host, collection);
    for (int i = 0; i < DOCUMENTS && scope.isPresent(); i++) {
      DocumentId id = scope.get().document("document" + i).documentId();
      tryCall(host, peer -> peer.replica().read(id))
          .flatMap(found -> found)
          .ifPresent(documents::add);
    }
    return documents;
  }

  private Set<String> markers(SimulatedHost host, String collection) {
    Set<String> found = new TreeSet<>();
    documents(host, collection)
        .forEach(document -> found.addAll(Markers.fields(document).keySet()));
    return found;
  }

  private void checkNothingIsLost() {
    MemberState state = world.await(peer(hosts.get(0)).members(MembersHandle::state));
    SimulatedHost reader =
        hosts.stream()
            .filter(host -> state.role(key(host)).filter(Role::mayRead).isPresent())
            .filter(host -> state.readsOnly(key(host)).isEmpty())
            .findFirst()
            .orElseThrow();
    for (String name : PrivateDatabasePeer.COLLECTIONS) {
      ScopeId scope = peer(reader).collection(name).orElseThrow().scopeId();
      Set<String> expected =
          new TreeSet<>(
              onlyFirstDeviceRevoked ? visibleAtRevocation.getOrDefault(name, Set.of()) : Set.of());
      for (SimulatedHost host : hosts) {
        if (state.mayWrite(peer(host).replica().authorId(), scope)) {
          expected.addAll(written.get(host).getOrDefault(name, Set.of()));
        }
      }
      Markers.check(expected, documents(reader, name), name);
      for (SimulatedHost host : hosts) {
        Markers.check(written.get(host).getOrDefault(name, Set.of()), documents(host, name), name);
      }
    }
  }
}
