package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Erasures;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.PurgeResult;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.simulator.internal.storage.DiskUnavailableException;
import dev.pleach.simulator.internal.storage.PowerCutException;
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
final class ErasureScenario {
  private static final int STEPS = 60;
  private static final int DOCUMENTS = 3;
  private static final List<Role> INVITED = List.of(Role.ADMIN, Role.WRITE, Role.WRITE, Role.RELAY);
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(5);

  /**
   * An acknowledged write. The incarnation is the number of times that the document had been erased
   * before the write.
   */
  private record AcknowledgedWrite(
      String marker, SimulatedHost writer, int document, int incarnation) {}

  /**
   * A copy of a disk, together with the number of writes that had been made when the copy was
   * taken.
   */
  private record Backup(SimulatedDisk disk, int writes) {}

  private final Random random;
  private final SimulatedWorld world;
  private final PrivateDatabasePeer.ScenarioContext context =
      new PrivateDatabasePeer.ScenarioContext();
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final List<String> eventLog = new ArrayList<>();
  private final List<AcknowledgedWrite> written = new ArrayList<>();
  private final Map<SimulatedHost, Backup> backups = new HashMap<>();

  /** The writes that their device lost when a backup was restored. */
  private final Set<AcknowledgedWrite> lostToRestore = new HashSet<>();

  private final int[] erasureCounts = new int[DOCUMENTS];
  private final boolean mayRemoveAdmin;
  private boolean isAdminRemoved;
  private int markerCount;

  private ErasureScenario(long seed) {
    this.random = new Random(seed);
    this.world = new SimulatedWorld(seed, NetworkConditions.ideal(Duration.ofMillis(40)));
    this.mayRemoveAdmin = seed % 4 == 0;
  }

  /** Runs a scenario. A failure message contains the command that replays the scenario. */
  static void runScenario(long seed) {
    ErasureScenario scenario = new ErasureScenario(seed);
    try {
      scenario.run();
    } catch (RuntimeException | AssertionError e) {
      throw new SimulationFailedException(
          e.getMessage()
              + "\n  "
              + String.join("\n  ", scenario.eventLog)
              + "\nreplay: ./mvnw -pl testing/simulator -am -Dsurefire.failIfNoSpecifiedTests=false"
              + " -Dtest=ErasureProperties -Dpleach.simulator.seed="
              + seed
              + " test",
          e);
    }
  }

  private void run() {
    setUpMembers();
    for (int i = 0; i < STEPS; i++) {
      runStep(hosts.get(random.nextInt(hosts.size())), random.nextInt(DOCUMENTS));
    }
    world.network().heal();
    hosts.forEach(host -> host.disk().crashNoMore());
    hosts.forEach(host -> host.disk().endOutage());
    hosts.stream().filter(host -> !host.isUp()).forEach(SimulatedHost::start);
    List<SimulatedHost> members = new ArrayList<>(hosts);
    if (isAdminRemoved) {
      members.remove(1);
    }
    world.runFor(Duration.ofSeconds(20));
    awaitConvergence(members);
    if (!isAdminRemoved) {
      members.forEach(this::checkNothingErasedIsLeft);
      checkNothingElseIsLost();
    }
    hosts.forEach(SimulatedHost::checkDisk);
  }

  private void setUpMembers() {
    for (int i = 0; i <= INVITED.size(); i++) {
      SimulatedHost host = world.host("device" + i, context.engine());
      hosts.forEach(host::follow);
      hosts.add(host);
    }
    hosts.get(0).start();
    world.await(peer(hosts.get(0)).createDatabase(context));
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

  private void runStep(SimulatedHost actor, int document) {
    int index = hosts.indexOf(actor);
    int kind = random.nextInt(20);
    if (kind < 8) {
      write(index == INVITED.size() ? hosts.get(2) : actor, document);
    } else if (kind < 9) {
      erase(hosts.get(index % 2), document);
    } else if (kind < 11) {
      purgeHistory(hosts.get(random.nextInt(5) == 0 ? 1 : 0), document);
    } else if (kind < 14) {
      int millis = random.nextInt(random.nextBoolean() ? 200 : 8_000);
      eventLog.add(millis + " ms pass");
      world.runFor(Duration.ofMillis(millis));
    } else if (kind < 16) {
      repartition();
    } else if (kind < 17) {
      injectFault(actor);
    } else if (kind < 18 || index < 2) {
      restartOrRemove(actor);
    } else {
      backUpOrRestore(actor);
    }
  }

  private void repartition() {
    Map<Boolean, List<PeerId>> groups =
        hosts.stream()
            .map(SimulatedHost::peerId)
            .collect(Collectors.partitioningBy(any -> random.nextBoolean()));
    world.network().heal();
    world.network().separate(groups.get(true), groups.get(false));
    eventLog.add(
        "partitioned: "
            + hosts.stream().filter(h -> groups.get(true).contains(h.peerId())).toList());
  }

  private void injectFault(SimulatedHost actor) {
    int commits = 1 + random.nextInt(5);
    CrashPoint point = CrashPoint.values()[random.nextInt(2)];
    boolean isCrash = random.nextBoolean();
    eventLog.add(
        actor + (isCrash ? " crashes " : " has a disk outage ") + point + " commit " + commits);
    if (!isCrash) {
      actor.disk().scheduleOutage(commits, point);
      world.timeline().after(Duration.ofSeconds(10), actor.disk()::endOutage);
    } else if (actor.isUp()) {
      actor.crashAtCommit(commits, point);
    }
  }

  private void restartOrRemove(SimulatedHost actor) {
    if (mayRemoveAdmin && random.nextBoolean()) {
      eventLog.add("the admin is removed");
      PublicKey admin = hosts.get(1).peerId().key();
      tryCall(hosts.get(0), peer -> peer.members(members -> members.removeDevice(admin)));
      world.network().heal();
      restart(hosts.get(0));
      tryCall(hosts.get(0), peer -> peer.members(MembersHandle::state))
          .ifPresent(state -> isAdminRemoved = state.role(admin).isEmpty());
    } else {
      eventLog.add(actor + " restarts");
      restart(actor);
    }
  }

  private static void stop(SimulatedHost host) {
    host.disk().endOutage();
    host.disk().crashNoMore();
    if (host.isUp()) {
      host.stop();
    }
  }

  private static void restart(SimulatedHost host) {
    stop(host);
    host.start();
  }

  private void backUpOrRestore(SimulatedHost actor) {
    stop(actor);
    Backup backup = backups.get(actor);
    if (backup == null) {
      eventLog.add(actor + " is backed up");
      backups.put(actor, new Backup(actor.disk().copy(), written.size()));
    } else {
      eventLog.add(actor + " is restored");
      written.subList(backup.writes(), written.size()).stream()
          .filter(write -> write.writer().equals(actor))
          .forEach(lostToRestore::add);
      actor.replaceDisk(backup.disk().copy());
    }
    actor.start();
  }

  private static PrivateDatabasePeer peer(SimulatedHost host) {
    return (PrivateDatabasePeer) host.peer();
  }

  /**
   * Returns the named scope. The erasure list is in one scope, and the documents are in the other
   * scope.
   */
  private static ScopeMembership scope(PrivateDatabasePeer peer, String name) {
    return peer.collection(name).orElseThrow(() -> new NotAllowedException("no read access yet"));
  }

  private static DocumentName originalName(PrivateDatabasePeer peer, int document) {
    return scope(peer, "b").document("document" + document);
  }

  /**
   * Calls a device and returns the result. Returns empty if the device is down or crashes, if its
   * disk is unavailable, or if the device lacks permission.
   */
  private <T> Optional<T> tryCall(
      SimulatedHost host, Function<PrivateDatabasePeer, CompletionStage<T>> call) {
    if (!host.isUp()) {
      return Optional.empty();
    }
    int crashes = host.crashes();
    try {
      CompletableFuture<T> future = call.apply(peer(host)).toCompletableFuture();
      if (!world.runUntil(
          () -> future.isDone() || host.crashes() > crashes, SimulatedWorld.ANSWER_MAX)) {
        throw new SimulationFailedException(host + " did not respond");
      }
      return host.crashes() > crashes ? Optional.empty() : Optional.ofNullable(future.join());
    } catch (RuntimeException e) {
      Throwable cause = e instanceof CompletionException ? e.getCause() : e;
      if (cause instanceof NotAllowedException
          || cause instanceof DiskUnavailableException
          || cause instanceof PowerCutException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Writes a unique marker as a key of the map, a character of the text and an element of the list.
   * Also overwrites a field, so that a purge finds a dead value.
   */
  private void write(SimulatedHost actor, int document) {
    String marker = Character.toString(0x4e00 + markerCount++);
    int[] incarnation = {0};
    Optional<?> done =
        tryCall(
            actor,
            peer ->
                peer.replica()
                    .edit(
                        originalName(peer, document),
                        (editor, now) -> {
                          incarnation[0] =
                              peer.replica().erasures().timesErased(originalName(peer, document));
                          editor.set(Path.of(marker), Value.of(true));
                          editor.set(Path.of("latest"), Value.of(marker));
                          editor.insertText(
                              Path.of(Markers.TEXT), Markers.text(now).length() / 2, marker);
                          editor.push(Path.of(Markers.LIST), List.of(Value.of(marker)));
                        }));
    eventLog.add(
        actor
            + " writes "
            + marker
            + " into "
            + document
            + "/"
            + incarnation[0]
            + ": "
            + done.isPresent());
    done.ifPresent(
        any -> written.add(new AcknowledgedWrite(marker, actor, document, incarnation[0])));
  }

  private void erase(SimulatedHost actor, int document) {
    Optional<Integer> times =
        tryCall(
            actor,
            peer -> {
              Erasures erasures = peer.replica().erasures();
              DocumentName name = originalName(peer, document);
              return erasures
                  .erase(scope(peer, "a").scopeId(), scope(peer, "b"), List.of(name))
                  .thenApply(count -> erasures.timesErased(name));
            });
    eventLog.add(actor + " erases " + document + ": " + times);
    times.ifPresent(now -> erasureCounts[document] = Math.max(erasureCounts[document], now));
    times.ifPresent(now -> assertThat(now).isPositive());
  }

  private void purgeHistory(SimulatedHost actor, int document) {
    Optional<PurgeResult> result =
        tryCall(
            actor,
            peer ->
                peer.replica().internal().purges().purge(List.of(originalName(peer, document))));
    eventLog.add(actor + " purges the history of " + document + ": " + result);
  }

  private void awaitConvergence(List<SimulatedHost> members) {
    List<SimulatedHost> readers = members.subList(0, members.size() - 1);
    Duration end = world.timeline().elapsed().plus(CONVERGENCE_TIMEOUT);
    while (members.stream().map(host -> roots(host).stateRoot()).distinct().count() > 1
        || readers.stream().map(this::roots).distinct().count() > 1) {
      assertThat(world.timeline().elapsed())
          .as(
              () ->
                  "convergence of"
                      + members.stream().map(this::describeDocuments).collect(Collectors.joining()))
          .isLessThan(end);
      world.runFor(Duration.ofSeconds(1));
    }
  }

  private String describeDocuments(SimulatedHost host) {
    return "\n  " + host + " " + new TreeSet<>(host.disk().heads().keySet());
  }

  private PeerRoots roots(SimulatedHost host) {
    return world.await(host.peer().roots());
  }

  private DocumentId current(int document) {
    PrivateDatabasePeer owner = peer(hosts.get(0));
    return owner.replica().erasures().current(originalName(owner, document)).documentId();
  }

  private void checkNothingErasedIsLeft(SimulatedHost host) {
    Set<DocumentId> allowed = new HashSet<>();
    allowed.add(ScopeMembership.memberLog(context.database()).memberLogName().documentId());
    allowed.add(
        ScopeMembership.erasureListName(scope(peer(hosts.get(0)), "a").scopeId()).documentId());
    IntStream.range(0, DOCUMENTS).forEach(document -> allowed.add(current(document)));
    assertThat(host.disk().blocks().values().stream().map(signed -> subjectOf(signed.block())))
        .as("the documents on the disk of %s", host)
        .isSubsetOf(allowed);
  }

  /** Returns the document of a block, or the target if the block is a purge record. */
  private static DocumentId subjectOf(Block block) {
    return PurgeRecord.decode(block).map(PurgeRecord::target).orElse(block.document());
  }

  private void checkNothingElseIsLost() {
    PrivateDatabasePeer owner = peer(hosts.get(0));
    for (int document = 0; document < DOCUMENTS; document++) {
      int incarnation = owner.replica().erasures().timesErased(originalName(owner, document));
      assertThat(incarnation)
          .as("erasures of %d", document)
          .isGreaterThanOrEqualTo(erasureCounts[document]);
      Set<String> expected = new TreeSet<>();
      Set<String> erasedMarkers = new TreeSet<>();
      for (AcknowledgedWrite write : written) {
        if (write.document() == document
            && (write.incarnation() < incarnation || !lostToRestore.contains(write))) {
          (write.incarnation() < incarnation ? erasedMarkers : expected).add(write.marker());
        }
      }
      checkMarkers(world.await(owner.replica().read(current(document))), expected, erasedMarkers);
    }
  }

  private void checkMarkers(
      Optional<DocumentSnapshot> state, Set<String> expected, Set<String> erasedMarkers) {
    Set<String> keys = state.map(Markers::fields).map(Map::keySet).orElse(Set.of());
    assertThat(keys).containsAll(expected).noneMatch(erasedMarkers::contains);
    Markers.check(expected, state.stream().toList(), "b");
    if (state.isPresent()) {
      assertThat(Markers.list(state.get())).doesNotHaveDuplicates();
      assertThat(Markers.text(state.get()).chars().boxed()).doesNotHaveDuplicates();
    }
  }
}
