package dev.pleach.simulator;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Member;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ScopeMembership;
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
final class ClosedStory {
  static final int DEVICES = 5;

  private static final Duration AFTERWARDS = Duration.ofSeconds(20);
  private static final int DOCUMENTS = 2;

  /** The argument digit of an invite or grant that gives read access to only one collection. */
  private static final int READ_ONE = 3;

  /** The kinds of step, each with its relative frequency. */
  private enum Kind {
    PASS(4),
    WRITE(10),
    INVITE(1),
    GRANT(2),
    REVOKE(2),
    INVITE_OWN(1),
    OUT(1),
    DELETE(1),
    PART(3),
    HEAL(2),
    RESTART(1),
    CRASH(1),
    PASS_LONG(1),
    LEAVE(2),
    LIMIT(4);

    private final int weight;

    Kind(int weight) {
      this.weight = weight;
    }
  }

  private final ClosedPeer.Home home = new ClosedPeer.Home();
  private final List<Integer> moves;
  private final boolean hasKeyPerCollection;
  private final SimulatedWorld world;
  private final List<SimulatedHost> hosts = new ArrayList<>();

  /** The markers that each device has written durably, by collection. */
  private final Map<SimulatedHost, Map<String, Set<String>>> written = new HashMap<>();

  /**
   * The markers of a member that were visible on the first device when that device revoked a right
   * of the member.
   */
  private final Map<String, Set<String>> seen = new TreeMap<>();

  private boolean isFirstAloneInCharge = true;
  private int marks;

  /** Returns a generator of steps that follows the frequencies of the kinds. */
  static Arbitrary<Integer> anyMove(boolean limitsReaders) {
    List<Tuple.Tuple2<Integer, Integer>> kinds =
        Stream.of(Kind.values())
            .filter(kind -> limitsReaders || kind != Kind.LIMIT)
            .map(kind -> Tuple.of(kind.weight, kind.ordinal()))
            .toList();
    Arbitrary<Integer> rest =
        Arbitraries.integers().between(0, 999).withDistribution(RandomDistribution.uniform());
    return Combinators.combine(Arbitraries.frequency(kinds), rest)
        .as((kind, more) -> kind * 1_000 + more);
  }

  private ClosedStory(List<Integer> moves) {
    this.moves = moves;
    this.hasKeyPerCollection = moves.stream().anyMatch(move -> kind(move) == Kind.LIMIT);
    this.world = new SimulatedWorld(1, NetworkConditions.ideal(Duration.ofMillis(40)));
  }

  /**
   * Runs a scenario.
   *
   * @throws SimulationFailedException if data is lost or the devices differ at the end; the message
   *     contains the command that replays the scenario
   */
  static void tell(List<Integer> moves) {
    tell(moves, true);
  }

  /**
   * Runs a scenario, optionally without the final writes.
   *
   * @param everybodyWrites whether every device with write access writes once more after all
   *     devices have reconnected
   */
  static void tell(List<Integer> moves, boolean everybodyWrites) {
    ClosedStory story = new ClosedStory(moves);
    try {
      story.run(everybodyWrites);
    } catch (RuntimeException | StackOverflowError e) {
      throw new SimulationFailedException(e.getMessage() + story.describe(), e);
    }
  }

  private String describe() {
    return "\n  "
        + moves.stream().map(ClosedStory::text).collect(Collectors.joining("\n  "))
        + "\nreplay: ./mvnw -pl simulator -am -Dsurefire.failIfNoSpecifiedTests=false"
        + " -Dtest=PrivateDatabaseProperties -Dpleach.simulator.story="
        + moves.stream().map(String::valueOf).collect(Collectors.joining(","))
        + " test";
  }

  private static String text(int move) {
    return kind(move) + " by " + who(move) + " to " + whom(move) + ", " + what(move);
  }

  private static Kind kind(int move) {
    return Kind.values()[move / 1_000];
  }

  private static int who(int move) {
    return move / 100 % 10 % DEVICES;
  }

  private static int whom(int move) {
    return move / 10 % 10 % DEVICES;
  }

  private static int what(int move) {
    return move % 10;
  }

  private void run(boolean everybodyWrites) {
    for (int i = 0; i < DEVICES; i++) {
      SimulatedHost host = world.host("device" + i, home.engine());
      hosts.forEach(host::follow);
      hosts.add(host);
      written.put(host, new TreeMap<>());
    }
    hosts.get(0).start();
    world.await(peer(hosts.get(0)).found(home, hasKeyPerCollection));
    hosts.subList(1, DEVICES).forEach(SimulatedHost::start);
    world.runFor(Duration.ofSeconds(1));
    inviteAll();
    moves.forEach(this::move);
    world.network().heal();
    hosts.forEach(host -> host.disk().crashNoMore());
    hosts.forEach(host -> host.disk().comeBack());
    hosts.stream().filter(host -> !host.isUp()).forEach(SimulatedHost::start);
    if (everybodyWrites) {
      world.runFor(AFTERWARDS);
      hosts.forEach(this::writeAndWait);
    }
    ClosedEnding ending = new ClosedEnding(world, hosts, home, this::documents);
    ending.awaitAgreement();
    world.runFor(AFTERWARDS);
    ending.awaitAgreement();
    checkNothingIsLost();
    if (hasKeyPerCollection) {
      ending.checkKeys();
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

  private void move(int move) {
    SimulatedHost who = hosts.get(who(move));
    SimulatedHost whom = hosts.get(whom(move));
    int what = what(move);
    switch (kind(move)) {
      case PASS -> world.runFor(Duration.ofMillis(100L * what * what));
      case PASS_LONG -> world.runFor(Duration.ofSeconds(10));
      case PART -> part(move);
      case HEAL -> world.network().heal();
      case RESTART -> restart(who);
      case LEAVE -> leave(who, whom(move), what);
      case CRASH -> {
        if (who.isUp()) {
          who.crashAtCommit(1 + what / 2, CrashPoint.values()[what % 2]);
        }
      }
      default -> {
        if (who.isUp()) {
          call(kind(move), who, whom, what);
        }
      }
    }
  }

  private void call(Kind kind, SimulatedHost who, SimulatedHost whom, int what) {
    switch (kind) {
      case WRITE -> write(who, what);
      case DELETE ->
          edit(who, collection(what), "short-lived", (editor, now) -> editor.clear(), text -> {});
      case INVITE -> invite(who, whom, what);
      case INVITE_OWN ->
          invite(
              who,
              whom,
              secret ->
                  members ->
                      members.write(
                          (entries, state) ->
                              List.of(
                                  entries.inviteOwnDevice(state, OptionalLong.empty(), secret))));
      case OUT -> takeOut(who, whom);
      case LIMIT -> decide(who, whom, Optional.of(Role.READ), some(who, 1 + what % 3));
      case REVOKE -> decide(who, whom, Optional.empty(), Set.of());
      default -> decide(who, whom, role(what), only(who, what));
    }
  }

  private void part(int move) {
    List<SimulatedHost> group = new ArrayList<>();
    for (int i = 0; i < DEVICES; i++) {
      if ((move % 1_000 >> i & 1) == 1) {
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
  private void leave(SimulatedHost host, int minutes, int what) {
    if (what % 3 == 0) {
      host.disk().leave();
    } else {
      host.disk().leaveAt(1 + what / 3, CrashPoint.values()[what % 3 - 1]);
    }
    world.timeline().after(Duration.ofMinutes(minutes), host.disk()::comeBack);
  }

  private static void restart(SimulatedHost host) {
    host.disk().comeBack();
    host.disk().crashNoMore();
    if (host.isUp()) {
      host.stop();
    }
    host.start();
  }

  static ClosedPeer peer(SimulatedHost host) {
    return (ClosedPeer) host.peer();
  }

  static Optional<ScopeMembership> scope(SimulatedHost host, String collection) {
    return host.isUp() ? peer(host).collection(collection) : Optional.empty();
  }

  private static String collection(int what) {
    return ClosedPeer.COLLECTIONS.get(what % 2);
  }

  private static Optional<Role> role(int what) {
    return Optional.of(Role.values()[what / 2 % Role.values().length]);
  }

  /**
   * Returns the collections that a role is restricted to. Some writers may write only one
   * collection, and some readers may read only one collection.
   */
  private Set<ScopeId> only(SimulatedHost host, int what) {
    boolean isWriter = role(what).equals(Optional.of(Role.WRITE)) && what % 2 == 1;
    return some(host, isWriter || hasKeyPerCollection && what == READ_ONE ? 1 : 0);
  }

  /** Returns the collections that a bit mask selects. */
  private static Set<ScopeId> some(SimulatedHost host, int bits) {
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
  private boolean label(SimulatedHost who, Optional<Role> role, Set<ScopeId> only) {
    return only.isEmpty()
        || !role.equals(Optional.of(Role.READ))
        || ask(
                who,
                peer ->
                    peer.members(
                            members ->
                                members.write(
                                    (entries, state) -> peer.labels(entries, state, only)))
                        .thenApply(done -> true))
            .isPresent();
  }

  /**
   * Calls a device and returns the result. Returns empty if the device is down or crashes, if its
   * disk is unavailable, or if the device lacks permission.
   */
  private <T> Optional<T> ask(
      SimulatedHost host, Function<ClosedPeer, CompletionStage<T>> question) {
    if (!host.isUp()) {
      return Optional.empty();
    }
    CompletableFuture<T> answer;
    try {
      answer = question.apply(peer(host)).toCompletableFuture();
    } catch (PowerCutException | OutOfReachException e) {
      return Optional.empty();
    }
    int crashes = host.crashes();
    if (!world.runUntil(
        () -> answer.isDone() || host.crashes() > crashes, SimulatedWorld.ANSWER_MAX)) {
      throw new SimulationFailedException(host + " did not respond");
    }
    if (!answer.isDone() || host.crashes() > crashes) {
      return Optional.empty();
    }
    return answer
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
        .anyMatch(e -> e instanceof NotAllowedException || e instanceof OutOfReachException);
  }

  private interface Edit {
    void apply(DocumentEditor editor, DocumentSnapshot now);
  }

  private void edit(
      SimulatedHost who, String collection, String document, Edit edit, Consumer<String> done) {
    scope(who, collection)
        .flatMap(
            scope -> ask(who, peer -> peer.replica().edit(scope.document(document), edit::apply)))
        .ifPresent(result -> done.accept(collection));
  }

  /**
   * Writes a unique marker as a key of the map, a character of the text and an element of the list.
   */
  private void write(SimulatedHost who, int what) {
    String mark = Character.toString(0x4e00 + marks++);
    edit(
        who,
        collection(what),
        "document" + what / 2 % DOCUMENTS,
        (editor, now) -> {
          editor.set(Path.of(mark), Value.of(true));
          int letters = Marks.text(now).length();
          editor.insertText(Path.of(Marks.TEXT), letters * what / 9, mark);
          int elements = Marks.list(now).size();
          editor.insertAt(Path.of(Marks.LIST), elements * (9 - what) / 9, List.of(Value.of(mark)));
        },
        collection ->
            written.get(who).computeIfAbsent(collection, any -> new TreeSet<>()).add(mark));
    edit(
        who,
        collection(what),
        "short-lived",
        (editor, now) -> editor.set(Path.of("map", mark), Value.of(what)),
        collection -> {});
  }

  private interface Inviting {
    Function<MembersHandle, CompletionStage<Void>> by(byte[] secret);
  }

  private void invite(SimulatedHost who, SimulatedHost whom, Inviting inviting) {
    byte[] secret = new byte[32];
    world.chance("invites").split(marks++).fill(secret);
    Optional<Boolean> isInvited =
        ask(who, peer -> peer.members(inviting.by(secret)).thenApply(done -> true));
    if (isInvited.isPresent() && whom.isUp()) {
      ask(whom, peer -> peer.members(members -> members.accept(secret, whom.name())));
    }
  }

  private void invite(SimulatedHost who, SimulatedHost whom, int what) {
    Set<ScopeId> only = only(who, what);
    if (!label(who, role(what), only)) {
      return;
    }
    invite(
        who,
        whom,
        secret ->
            members ->
                members.write(
                    (entries, state) ->
                        List.of(
                            entries.invite(
                                state,
                                role(what).orElseThrow(),
                                only,
                                OptionalLong.empty(),
                                whom.name(),
                                secret))));
  }

  private void decide(
      SimulatedHost who, SimulatedHost whom, Optional<Role> role, Set<ScopeId> only) {
    Optional<Member> member =
        ask(who, peer -> peer.members(MembersHandle::state))
            .flatMap(state -> state.member(key(whom)));
    if (member.isPresent() && label(who, role, only)) {
      Cid id = member.get().id();
      Map<String, Set<String>> shown = shown(who, member.get());
      ask(
              who,
              peer ->
                  peer.members(members -> members.decide(id, role, only)).thenApply(done -> true))
          .ifPresent(done -> note(who, shown));
    }
  }

  private void takeOut(SimulatedHost who, SimulatedHost whom) {
    Optional<Member> member =
        ask(who, peer -> peer.members(MembersHandle::state))
            .flatMap(state -> state.member(key(whom)));
    if (member.isPresent()) {
      Map<String, Set<String>> shown = shown(who, member.get());
      ask(
              who,
              peer ->
                  peer.members(members -> members.removeDevice(key(whom))).thenApply(done -> true))
          .ifPresent(done -> note(who, shown));
    }
  }

  private void note(SimulatedHost who, Map<String, Set<String>> shown) {
    isFirstAloneInCharge &= who.equals(hosts.get(0));
    shown.forEach(
        (collection, some) ->
            seen.computeIfAbsent(collection, any -> new TreeSet<>()).addAll(some));
  }

  /**
   * Returns the markers written by a member's devices that are visible on the given device, by
   * collection.
   */
  private Map<String, Set<String>> shown(SimulatedHost at, Member member) {
    Map<String, Set<String>> shown = new TreeMap<>();
    for (String collection : ClosedPeer.COLLECTIONS) {
      Set<String> marksThere = marks(at, collection);
      Set<String> own = new TreeSet<>();
      for (SimulatedHost host : hosts) {
        if (member.devices().stream().anyMatch(device -> device.key().equals(key(host)))) {
          own.addAll(written.get(host).getOrDefault(collection, Set.of()));
        }
      }
      own.retainAll(marksThere);
      shown.put(collection, own);
    }
    return shown;
  }

  static PublicKey key(SimulatedHost host) {
    return host.peerId().key();
  }

  private List<DocumentSnapshot> documents(SimulatedHost host, String collection) {
    List<DocumentSnapshot> documents = new ArrayList<>();
    Optional<ScopeMembership> scope = scope(host, collection);
    for (int i = 0; i < DOCUMENTS && scope.isPresent(); i++) {
      DocumentId id = scope.get().document("document" + i).documentId();
      ask(host, peer -> peer.replica().read(id)).flatMap(found -> found).ifPresent(documents::add);
    }
    return documents;
  }

  private Set<String> marks(SimulatedHost host, String collection) {
    Set<String> found = new TreeSet<>();
    documents(host, collection).forEach(document -> found.addAll(Marks.fields(document).keySet()));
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
    for (String name : ClosedPeer.COLLECTIONS) {
      ScopeId scope = peer(reader).collection(name).orElseThrow().scopeId();
      Set<String> due =
          new TreeSet<>(isFirstAloneInCharge ? seen.getOrDefault(name, Set.of()) : Set.of());
      for (SimulatedHost host : hosts) {
        if (state.mayWrite(peer(host).replica().authorId(), scope)) {
          due.addAll(written.get(host).getOrDefault(name, Set.of()));
        }
      }
      Marks.check(due, documents(reader, name), name);
      for (SimulatedHost host : hosts) {
        Marks.check(written.get(host).getOrDefault(name, Set.of()), documents(host, name), name);
      }
    }
  }
}
