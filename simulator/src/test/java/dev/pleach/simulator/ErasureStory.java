package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Erasures;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a random erasure scenario, generated from a seed, on a private database. The owner and the
 * admin erase documents and purge histories, while two writers and a relay are partitioned, crash
 * and are restored from backups. At the end, all devices reconnect.
 */
final class ErasureStory {
  private static final int MOVES = 60;
  private static final int DOCUMENTS = 3;
  private static final List<Role> INVITED = List.of(Role.ADMIN, Role.WRITE, Role.WRITE, Role.RELAY);
  private static final Duration SETTLE_MAX = Duration.ofMinutes(5);

  /**
   * An acknowledged write. The incarnation is the number of times that the document had been erased
   * before the write.
   */
  private record Written(String mark, SimulatedHost by, int document, int life) {}

  /**
   * A copy of a disk, together with the number of writes that had been made when the copy was
   * taken.
   */
  private record Backup(SimulatedDisk disk, int writes) {}

  private final Random random;
  private final SimulatedWorld world;
  private final ClosedPeer.Home home = new ClosedPeer.Home();
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final List<String> told = new ArrayList<>();
  private final List<Written> written = new ArrayList<>();
  private final Map<SimulatedHost, Backup> backups = new HashMap<>();

  /** The writes that their device lost when a backup was restored. */
  private final Set<Written> undone = new HashSet<>();

  private final int[] erased = new int[DOCUMENTS];
  private final Set<SimulatedHost> forgetters = new HashSet<>();
  private final boolean mayRemoveAdmin;
  private boolean isAdminRemoved;
  private boolean isAnyRestored;
  private int marks;

  private ErasureStory(long seed) {
    this.random = new Random(seed);
    this.world = new SimulatedWorld(seed, NetworkConditions.ideal(Duration.ofMillis(40)));
    this.mayRemoveAdmin = seed % 4 == 0;
  }

  /** Runs a scenario. A failure message contains the command that replays the scenario. */
  static void tell(long seed) {
    ErasureStory story = new ErasureStory(seed);
    try {
      story.run();
    } catch (RuntimeException | AssertionError e) {
      throw new SimulationFailedException(
          e.getMessage()
              + "\n  "
              + String.join("\n  ", story.told)
              + "\nreplay: ./mvnw -pl simulator -am -Dsurefire.failIfNoSpecifiedTests=false"
              + " -Dtest=ErasureProperties -Dpleach.simulator.seed="
              + seed
              + " test",
          e);
    }
  }

  private void run() {
    begin();
    for (int i = 0; i < MOVES; i++) {
      move(hosts.get(random.nextInt(hosts.size())), random.nextInt(DOCUMENTS));
    }
    world.network().heal();
    hosts.forEach(host -> host.disk().crashNoMore());
    hosts.forEach(host -> host.disk().comeBack());
    hosts.stream().filter(host -> !host.isUp()).forEach(SimulatedHost::start);
    List<SimulatedHost> members = new ArrayList<>(hosts);
    if (isAdminRemoved) {
      members.remove(1);
    }
    world.runFor(Duration.ofSeconds(20));
    awaitAgreement(members);
    if (!isAdminRemoved) {
      members.forEach(this::checkNothingErasedIsLeft);
      checkNothingElseIsLost();
    }
    hosts.forEach(SimulatedHost::checkDisk);
  }

  private void begin() {
    for (int i = 0; i <= INVITED.size(); i++) {
      SimulatedHost host = world.host("device" + i, home.engine());
      hosts.forEach(host::follow);
      hosts.add(host);
    }
    hosts.get(0).start();
    world.await(peer(hosts.get(0)).found(home));
    for (int i = 0; i < INVITED.size(); i++) {
      SimulatedHost host = hosts.get(i + 1);
      Role role = INVITED.get(i);
      byte[] secret = new byte[32];
      random.nextBytes(secret);
      host.start();
      world.await(
          peer(hosts.get(0))
              .members(
                  members ->
                      members.write(
                          (entries, state) ->
                              List.of(
                                  entries.invite(
                                      state,
                                      role,
                                      Set.of(),
                                      OptionalLong.empty(),
                                      host.name(),
                                      secret)))));
      world.await(peer(host).members(members -> members.accept(secret, host.name())));
    }
    world.runFor(Duration.ofSeconds(10));
  }

  private void move(SimulatedHost who, int document) {
    int index = hosts.indexOf(who);
    int kind = random.nextInt(20);
    if (kind < 8) {
      write(index == INVITED.size() ? hosts.get(2) : who, document);
    } else if (kind < 9) {
      erase(hosts.get(index % 2), document);
    } else if (kind < 11) {
      forget(hosts.get(random.nextInt(5) == 0 ? 1 : 0), document);
    } else if (kind < 14) {
      int millis = random.nextInt(random.nextBoolean() ? 200 : 8_000);
      told.add(millis + " ms pass");
      world.runFor(Duration.ofMillis(millis));
    } else if (kind < 16) {
      partOrHeal();
    } else if (kind < 17) {
      hurt(who);
    } else if (kind < 18 || index < 2) {
      restartOrRemove(who);
    } else {
      backUpOrRestore(who);
    }
  }

  private void partOrHeal() {
    Map<Boolean, List<PeerId>> groups =
        hosts.stream()
            .map(SimulatedHost::peerId)
            .collect(Collectors.partitioningBy(any -> random.nextBoolean()));
    world.network().heal();
    world.network().separate(groups.get(true), groups.get(false));
    told.add(
        "partitioned: "
            + hosts.stream().filter(h -> groups.get(true).contains(h.peerId())).toList());
  }

  private void hurt(SimulatedHost who) {
    int commits = 1 + random.nextInt(5);
    CrashPoint point = CrashPoint.values()[random.nextInt(2)];
    boolean isCrash = random.nextBoolean();
    told.add(who + (isCrash ? " crashes " : " has a disk outage ") + point + " commit " + commits);
    if (!isCrash) {
      who.disk().leaveAt(commits, point);
      world.timeline().after(Duration.ofSeconds(10), who.disk()::comeBack);
    } else if (who.isUp()) {
      who.crashAtCommit(commits, point);
    }
  }

  private void restartOrRemove(SimulatedHost who) {
    if (mayRemoveAdmin && random.nextBoolean()) {
      told.add("the admin is removed");
      PublicKey admin = hosts.get(1).peerId().key();
      ask(hosts.get(0), peer -> peer.members(members -> members.removeDevice(admin)));
      world.network().heal();
      restart(hosts.get(0));
      ask(hosts.get(0), peer -> peer.members(MembersHandle::state))
          .ifPresent(state -> isAdminRemoved = state.role(admin).isEmpty());
    } else {
      told.add(who + " restarts");
      restart(who);
    }
  }

  private static void stop(SimulatedHost host) {
    host.disk().comeBack();
    host.disk().crashNoMore();
    if (host.isUp()) {
      host.stop();
    }
  }

  private static void restart(SimulatedHost host) {
    stop(host);
    host.start();
  }

  private void backUpOrRestore(SimulatedHost who) {
    stop(who);
    Backup backup = backups.get(who);
    if (backup == null) {
      told.add(who + " is backed up");
      backups.put(who, new Backup(who.disk().copy(), written.size()));
    } else {
      told.add(who + " is restored");
      written.subList(backup.writes(), written.size()).stream()
          .filter(one -> one.by().equals(who))
          .forEach(undone::add);
      who.replaceDisk(backup.disk().copy());
      isAnyRestored = true;
    }
    who.start();
  }

  private static ClosedPeer peer(SimulatedHost host) {
    return (ClosedPeer) host.peer();
  }

  /**
   * Returns the named scope. The erasure list is in one scope, and the documents are in the other
   * scope.
   */
  private static ScopeMembership scope(ClosedPeer peer, String name) {
    return peer.collection(name).orElseThrow(() -> new NotAllowedException("no read access yet"));
  }

  private static DocumentName first(ClosedPeer peer, int document) {
    return scope(peer, "b").document("document" + document);
  }

  /**
   * Calls a device and returns the result. Returns empty if the device is down or crashes, if its
   * disk is unavailable, or if the device lacks permission.
   */
  private <T> Optional<T> ask(SimulatedHost host, Function<ClosedPeer, CompletionStage<T>> call) {
    if (!host.isUp()) {
      return Optional.empty();
    }
    int crashes = host.crashes();
    try {
      CompletableFuture<T> answer = call.apply(peer(host)).toCompletableFuture();
      if (!world.runUntil(
          () -> answer.isDone() || host.crashes() > crashes, SimulatedWorld.ANSWER_MAX)) {
        throw new SimulationFailedException(host + " did not respond");
      }
      return host.crashes() > crashes ? Optional.empty() : Optional.ofNullable(answer.join());
    } catch (RuntimeException e) {
      Throwable cause = e instanceof CompletionException ? e.getCause() : e;
      if (cause instanceof NotAllowedException
          || cause instanceof OutOfReachException
          || cause instanceof PowerCutException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Writes a unique marker as a key of the map, a character of the text and an element of the list.
   */
  private void write(SimulatedHost who, int document) {
    String mark = Character.toString(0x4e00 + marks++);
    int[] life = {0};
    Optional<?> done =
        ask(
            who,
            peer ->
                peer.replica()
                    .edit(
                        first(peer, document),
                        (editor, now) -> {
                          life[0] = peer.replica().erasures().timesErased(first(peer, document));
                          editor.set(Path.of(mark), Value.of(true));
                          editor.insertText(
                              Path.of(Marks.TEXT), Marks.text(now).length() / 2, mark);
                          editor.push(Path.of(Marks.LIST), List.of(Value.of(mark)));
                        }));
    told.add(
        who + " writes " + mark + " into " + document + "/" + life[0] + ": " + done.isPresent());
    done.ifPresent(any -> written.add(new Written(mark, who, document, life[0])));
  }

  private void erase(SimulatedHost who, int document) {
    Optional<Integer> times =
        ask(
            who,
            peer -> {
              Erasures erasures = peer.replica().erasures();
              DocumentName name = first(peer, document);
              return erasures
                  .erase(scope(peer, "a").scopeId(), scope(peer, "b"), List.of(name))
                  .thenApply(count -> erasures.timesErased(name));
            });
    told.add(who + " erases " + document + ": " + times);
    times.ifPresent(now -> erased[document] = Math.max(erased[document], now));
    times.ifPresent(now -> assertThat(now).isPositive());
  }

  private void forget(SimulatedHost who, int document) {
    forgetters.add(who);
    Optional<Integer> count =
        ask(
            who,
            peer ->
                peer.replica()
                    .erasures()
                    .forgetHistory(
                        scope(peer, "a").scopeId(),
                        scope(peer, "b"),
                        List.of(new DocumentEdit(first(peer, document), (editor, now) -> {}))));
    told.add(who + " purges the history of " + document + ": " + count);
  }

  private void awaitAgreement(List<SimulatedHost> members) {
    List<SimulatedHost> readers = members.subList(0, members.size() - 1);
    Duration end = world.timeline().elapsed().plus(SETTLE_MAX);
    while (members.stream().map(host -> roots(host).stateRoot()).distinct().count() > 1
        || readers.stream().map(this::roots).distinct().count() > 1) {
      assertThat(world.timeline().elapsed())
          .as(
              () ->
                  "convergence of"
                      + members.stream().map(this::holdings).collect(Collectors.joining()))
          .isLessThan(end);
      world.runFor(Duration.ofSeconds(1));
    }
  }

  private String holdings(SimulatedHost host) {
    return "\n  " + host + " " + new TreeSet<>(host.disk().heads().keySet());
  }

  private PeerRoots roots(SimulatedHost host) {
    return world.await(host.peer().roots());
  }

  private DocumentId current(int document) {
    ClosedPeer owner = peer(hosts.get(0));
    return owner.replica().erasures().current(first(owner, document)).documentId();
  }

  private void checkNothingErasedIsLeft(SimulatedHost host) {
    Set<DocumentId> allowed = new HashSet<>();
    allowed.add(ScopeMembership.memberLog(home.database()).memberLogName().documentId());
    allowed.add(
        ScopeMembership.erasureListName(scope(peer(hosts.get(0)), "a").scopeId()).documentId());
    IntStream.range(0, DOCUMENTS).forEach(document -> allowed.add(current(document)));
    assertThat(host.disk().blocks().values().stream().map(signed -> signed.block().document()))
        .as("the documents on the disk of %s", host)
        .isSubsetOf(allowed);
  }

  private void checkNothingElseIsLost() {
    ClosedPeer owner = peer(hosts.get(0));
    for (int document = 0; document < DOCUMENTS; document++) {
      int life = owner.replica().erasures().timesErased(first(owner, document));
      assertThat(life).as("erasures of %d", document).isGreaterThanOrEqualTo(erased[document]);
      Set<String> due = new TreeSet<>();
      Set<String> gone = new TreeSet<>();
      for (Written one : written) {
        if (one.document() == document && (one.life() < life || !undone.contains(one))) {
          (one.life() < life ? gone : due).add(one.mark());
        }
      }
      check(world.await(owner.replica().read(current(document))), due, gone);
    }
  }

  private void check(Optional<DocumentSnapshot> state, Set<String> due, Set<String> gone) {
    Set<String> keys = state.map(Marks::fields).map(Map::keySet).orElse(Set.of());
    assertThat(keys).containsAll(due).noneMatch(gone::contains);
    // If two history generations were created concurrently, one text is visible and the other text
    // is a conflict.
    if (forgetters.size() < 2) {
      Marks.check(due, state.stream().toList(), "b");
    }
    if (forgetters.size() < 2 && !isAnyRestored && state.isPresent()) {
      assertThat(Marks.list(state.get())).doesNotHaveDuplicates();
      assertThat(Marks.text(state.get()).chars().boxed()).doesNotHaveDuplicates();
    }
  }
}
