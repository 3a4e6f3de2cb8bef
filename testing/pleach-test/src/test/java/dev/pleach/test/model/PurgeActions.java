package dev.pleach.test.model;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Retention;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Performs the actions that purge history, and the edits that give a purge something to remove. */
final class PurgeActions {
  static final Duration RETENTION_MIN = Duration.ofMinutes(1);

  /** The time after which a retention has purged a value: the period, one interval and a delay. */
  private static final Duration EXPIRY_MAX = Duration.ofSeconds(160);

  /** A value of this length is worth purging for a retention that leaves small values. */
  private static final int LARGE_VALUE_LENGTH = 1_300;

  /**
   * Each pair of these edits is concurrent at some time, so that purged values are needed again.
   */
  private static final List<Function<String, Change>> MEMO_EDITS =
      List.of(
          text -> Change.set("memo", text),
          text -> Change.set("memo", text),
          text -> Change.editText("memo", 0, 0, text),
          text -> Change.editText("memo", 0, 2, text),
          text -> Change.of("$unset", "memo", ""),
          text -> Change.set("object", Document.of("first", text, "list", List.of(text))),
          text -> Change.set("object.second", text),
          text -> Change.of("$push", "object.list", text),
          text -> Change.of("$unset", "object", ""));

  /** Indexes into {@link #MEMO_EDITS}. */
  private static final int SET_MEMO = 0;

  private static final int INSERT_INTO_MEMO = 2;

  private PurgeActions() {}

  /** Adds values that the first edits overwrite, so that an early purge has an effect. */
  static Document withInitialValues(Document document) {
    return document
        .with("secret", "none")
        .with("memo", "first memo")
        .with("object", Document.of("first", "first value", "list", List.of(0)));
  }

  static Change setSecret(Run run, Write write) {
    boolean isLarge =
        write.number() % 4 == 0 && run.has(Feature.RETENTION) && !run.has(Feature.HOSTING);
    return Change.set("secret", write.secret() + "_".repeat(isLarge ? LARGE_VALUE_LENGTH : 0));
  }

  static void editMemo(Run run, SeededRandom random) {
    int kind = random.nextInt(MEMO_EDITS.size());
    editMemo(run, run.drawPeer(random), DocumentLocation.draw(random), kind);
  }

  private static void editMemo(Run run, Peer peer, DocumentLocation location, int kind) {
    Function<String, Change> edit = MEMO_EDITS.get(kind);
    EditActions.update(
        run,
        peer,
        location,
        "applies the memo edit " + kind,
        (write, seen) -> edit.apply("memo " + write.number()));
  }

  static void purge(Run run, SeededRandom random) {
    purge(run, run.drawPeer(random), DocumentLocation.draw(random).collection());
  }

  /** Lets one device edit a string while the owner overwrites and purges the string. */
  static void purgeBesideEdit(Run run, SeededRandom random) {
    DocumentLocation location = DocumentLocation.draw(random);
    Peer editor = run.peers.get(random.between(1, 2));
    run.attempt(() -> editMemo(run, editor, location, INSERT_INTO_MEMO));
    editMemo(run, run.owner(), location, SET_MEMO);
    purge(run, run.owner(), location.collection());
  }

  /** Lets an admin purge and pass the purge on, before the owner removes the admin. */
  static void purgeAndLoseRights(Run run, SeededRandom random) {
    Peer admin = run.peers.get(1);
    MemberActions.changeRole(run, run.owner(), admin, Optional.of(Role.ADMIN));
    if (random.chance(0.5)) {
      NetworkActions.meet(run, admin, run.owner());
    }
    purge(run, admin, DocumentLocation.JOBS);
    NetworkActions.meet(run, admin, run.peers.get(2));
    MemberActions.changeRole(
        run, run.owner(), admin, Optional.of(Role.READ).filter(any -> random.chance(0.3)));
  }

  static void purge(Run run, Peer peer, String name) {
    if (peer.find(name).isEmpty()) {
      return;
    }
    run.log(peer + " purges the history of " + name);
    List<Model.Purge> expected = expectedPurges(run, peer, name);
    peer.find(name).orElseThrow().purgeHistory(Filter.all());
    run.model.purges.addAll(expected);
  }

  /**
   * Determines the overwritten secrets of a collection without the engine's notion of dead values.
   */
  private static List<Model.Purge> expectedPurges(Run run, Peer peer, String collection) {
    List<Model.Purge> purges = new ArrayList<>();
    for (DocumentLocation location : DocumentLocation.ALL) {
      if (location.collection().equals(collection) && peer.read(location).isPresent()) {
        run.twin
            .copy(peer, location, id -> true)
            .filter(copy -> copy.isReadable() && copy.hidden().isEmpty())
            .ifPresent(copy -> purges.add(expectedPurge(run, copy)));
      }
    }
    return purges;
  }

  private static Model.Purge expectedPurge(Run run, TwinChecks.Copy copy) {
    DocumentSnapshot twin = run.twin.twinOf(copy).state().snapshot();
    String live = twin.toValue() + " " + twin.conflicts();
    String stored =
        copy.history().stream().map(PurgeChecks::textOf).collect(Collectors.joining(" "));
    List<Write> dead =
        run.model.writes.values().stream()
            .filter(write -> stored.contains(write.secret()) && !live.contains(write.secret()))
            .toList();
    String author = copy.peer().name();
    return new Model.Purge(author, run.model.discards.getOrDefault(author, 0), copy.id(), dead);
  }

  /** Sets or clears the retention of a collection on one device, or sets the retention on all. */
  static void setRetention(Run run, SeededRandom random) {
    List<Peer> peers = random.chance(0.5) ? List.copyOf(run.peers) : List.of(run.drawPeer(random));
    String name = DocumentLocation.draw(random).collection();
    Optional<Retention> retention =
        Optional.of(
                new Retention(RETENTION_MIN.multipliedBy(random.between(1, 2)), random.chance(0.7)))
            .filter(any -> peers.size() > 1 || random.chance(0.8));
    run.log(peers + " set the retention of " + name + " to " + retention);
    peers.forEach(peer -> run.attempt(() -> setRetention(run, peer, name, retention)));
  }

  private static void setRetention(Run run, Peer peer, String name, Optional<Retention> retention) {
    if (peer.find(name).isPresent()) {
      ScopeId scope = peer.database().scope(name).scopeId();
      boolean isJoined = run.ask(peer, Replica::scopes).contains(scope);
      run.check(
          isJoined,
          Invariant.CONVERGENCE,
          () -> peer + " has " + name + ", but has not joined its scope");
      if (isJoined) {
        run.ask(peer, replica -> replica.internal().purges().setRetention(scope, retention));
      }
    }
  }

  static void passTime(Run run, SeededRandom random) {
    int seconds = random.between(20, 150);
    run.log(seconds + " seconds pass");
    run.network.pass(Duration.ofSeconds(seconds));
  }

  /**
   * Lets the owner's retention purge all dead values, concurrently with the retentions of the other
   * devices. Then clears all retentions, so that no purge begins during the final checks.
   */
  static void finishRetention(Run run) {
    run.log("the devices are disconnected until all dead values have expired");
    run.network.disconnectAll();
    for (String name : DocumentLocation.COLLECTIONS) {
      setRetention(run, run.owner(), name, Optional.of(new Retention(RETENTION_MIN, true)));
      run.model.purges.addAll(expectedPurges(run, run.owner(), name));
    }
    run.network.pass(EXPIRY_MAX);
    for (String name : DocumentLocation.COLLECTIONS) {
      run.peers.forEach(peer -> setRetention(run, peer, name, Optional.empty()));
    }
    run.network.heal();
    run.network.settle();
  }
}
