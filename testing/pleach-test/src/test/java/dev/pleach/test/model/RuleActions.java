package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Changes;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Position;
import dev.pleach.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Changes stored rules, and checks which writes the rules refuse. The ledger does not track the
 * collection of these actions.
 */
final class RuleActions {
  private static final String NAME = "ruled";
  private static final List<CollectionRules> RULES =
      List.of(
          CollectionRules.NONE,
          CollectionRules.NONE.withCreatorOnly(),
          CollectionRules.NONE.withInsertOnly(),
          CollectionRules.NONE.withField("price", Role.ADMIN),
          CollectionRules.NONE.withCreatorOnly().withField("price", Role.OWNER));

  private enum Kind {
    INSERT,
    UPDATE,
    DELETE
  }

  private record Attempt(Kind kind, String id, String field) {
    boolean isAllowed(CollectionRules rules, Member member) {
      Role role = member.role().orElseThrow();
      if ((kind == Kind.DELETE || field.equals("price"))
          && role.compareTo(rules.fields().getOrDefault("price", Role.WRITE)) < 0) {
        return false;
      }
      boolean isCreator = id.startsWith(member.id() + ":");
      return role.mayInvite()
          || (rules.isInsertOnly()
              ? isCreator && kind == Kind.INSERT
              : isCreator || !rules.isCreatorOnly());
    }

    void perform(Collection collection, long value) {
      switch (kind) {
        case INSERT -> collection.insertOne(Document.of("_id", id, field, value));
        case UPDATE -> collection.updateOne(Filter.eq("_id", id), Update.set(field, value));
        case DELETE -> collection.deleteOne(Filter.eq("_id", id));
      }
    }
  }

  /** The changes of rules in a run, and the writes that these changes may revoke. */
  static final class History {
    private record Change(CollectionRules rules, Set<Cid> received) {}

    private final List<Change> changes = new ArrayList<>();
    private final Map<Cid, Predicate<CollectionRules>> isAllowed = new HashMap<>();

    /** Returns true if a write violates a change whose device lacked the write before its call. */
    boolean mayRevoke(Cid block) {
      return isAllowed.containsKey(block)
          && changes.stream()
              .anyMatch(
                  one -> !one.received.contains(block) && !isAllowed.get(block).test(one.rules));
    }

    boolean mayRevokeAny() {
      return isAllowed.keySet().stream().anyMatch(this::mayRevoke);
    }
  }

  private RuleActions() {}

  static void setUp(Run run) {
    if (run.has(Feature.STORED_RULES)) {
      run.owner().database().createCollection(NAME);
      run.owner().database().setRules(NAME, CollectionRules.NONE.withCreatorOnly());
    }
  }

  static void setRules(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    CollectionRules rules = random.pick(RULES);
    Set<Role> roles = run.rights.possibleRoles(peer);
    run.log(peer + " sets " + rules);
    run.rules.changes.add(new History.Change(rules, run.ledger.blocksOn(peer.device)));
    peer.database().setRules(NAME, rules);
    run.check(
        roles.stream().anyMatch(Role::mayInvite),
        Invariant.RIGHTS,
        () -> peer + " has set rules as " + roles);
  }

  static void write(Run run, SeededRandom random) {
    Peer peer = random.chance(0.4) ? run.peers.get(2) : run.drawPeer(random);
    Optional<Collection> found = peer.find(NAME);
    Optional<Member> self = peer.database().members().self();
    if (found.isEmpty() || self.flatMap(Member::role).filter(Role::mayWrite).isEmpty()) {
      return;
    }
    // The tester does not track this write, so the tester starts a new undo manager afterwards.
    peer.undo.ifPresent(UndoManager::close);
    peer.undo = Optional.empty();
    peer.clearUndoSteps();
    List<String> ids = idsOf(found.get());
    Kind kind =
        ids.isEmpty()
            ? Kind.INSERT
            : random.pick(List.of(Kind.INSERT, Kind.UPDATE, Kind.UPDATE, Kind.DELETE));
    String id =
        kind == Kind.INSERT
            ? (random.chance(0.8) ? self.get().id() : "other") + ":" + random.nextLong()
            : random.pick(ids);
    Attempt attempt = new Attempt(kind, id, random.pick(List.of("price", "note", "note")));
    CollectionRules rules = peer.database().rules(NAME);
    run.log(peer + " makes " + attempt + " under " + rules);
    boolean isAllowed = attempt.isAllowed(rules, self.get());
    int earlier = run.recorder.size();
    boolean isAccepted;
    try {
      isAccepted = isAccepted(attempt, found.get(), random.nextLong());
    } finally {
      run.recorder.blocksSince(earlier).stream()
          .filter(block -> block.payloadType() != Block.TYPE_MEMBERS)
          .forEach(
              block ->
                  run.rules.isAllowed.put(block.cid(), one -> attempt.isAllowed(one, self.get())));
    }
    // A connected device may receive other rules, another role or a delete during the call.
    run.check(
        isAccepted == isAllowed
            || !rules.equals(peer.database().rules(NAME))
            || !self.equals(peer.database().members().self())
            || (run.has(Feature.ONLINE) && isAccepted && !idsOf(found.get()).contains(id)),
        Invariant.RIGHTS,
        () -> peer + (isAccepted ? " accepts " : " refuses ") + attempt);
  }

  private static boolean isAccepted(Attempt attempt, Collection collection, long value) {
    try {
      attempt.perform(collection, value);
      return true;
    } catch (NotAllowedException e) {
      if (!String.valueOf(e.getMessage()).contains("rules of this collection")) {
        throw e;
      }
      return false;
    }
  }

  private static List<String> idsOf(Collection collection) {
    return collection.find().sort(Sort.ascending("_id")).toList().stream()
        .map(one -> one.text("_id").orElseThrow())
        .toList();
  }

  /** Checks that the devices have equal rules, and that only a decision has voided a write. */
  static void checkFinal(Run run, List<Peer> compared) {
    if (!run.has(Feature.STORED_RULES)) {
      return;
    }
    compared.forEach(peer -> peer.database().createCollection(NAME));
    run.network.settle();
    for (Peer peer : compared) {
      run.check(
          peer.database().rules(NAME).equals(run.owner().database().rules(NAME)),
          Invariant.CONVERGENCE,
          () -> peer + " has other rules than the owner");
      ScopeId scope = peer.database().scope(NAME).scopeId();
      for (DocumentId document :
          run.ask(peer, replica -> replica.changes(scope, Position.START, Changes.DOCUMENTS_MAX))
              .documents()) {
        run.check(
            run.rights.hasDecisions()
                || run.ask(peer, replica -> replica.uncounted(document)).stream()
                    .allMatch(run.rules::mayRevoke),
            Invariant.DURABILITY,
            () -> peer + " ignores an accepted write of " + document);
      }
    }
  }
}
