package dev.pleach.test.model;

import dev.pleach.crdt.Op;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Watch;
import dev.pleach.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Registers conflict handlers for a number and for a list of tags, and checks their effects. */
final class ConflictHandlers {
  private static final String FIELD = "rank";
  private static final String TAGS = "tags";

  private ConflictHandlers() {}

  /** Replaces the handlers of a device, because a handler ends when its collection is removed. */
  static void register(Peer peer) {
    peer.conflictHandlers.forEach(Watch::close);
    peer.conflictHandlers.clear();
    Database database = peer.database();
    for (String name : database.localCollections()) {
      peer.conflictHandlers.add(
          database.resolveConflicts(name, FIELD, List.of(0, 1, 2), ConflictHandlers::merge));
      peer.conflictHandlers.add(
          database.resolveConflicts(
              name,
              TAGS,
              List.of(List.of(), List.of("a"), List.of("a", "b")),
              ConflictHandlers::mergeTags));
    }
  }

  /** Prefers a changed value to the base, and otherwise the greater value. */
  private static Value merge(Optional<Value> base, Value ours, Value theirs) {
    return Stream.of(ours, theirs)
        .filter(value -> !base.equals(Optional.of(value)))
        .max(Sort.ofValues())
        .orElse(ours);
  }

  /** Checks a device that has no schema, because a schema may refuse the result of a handler. */
  static void check(Run run, Peer peer) {
    register(peer);
    run.network.settle();
    for (String name : peer.database().localCollections()) {
      List<Conflict> conflicts =
          peer.database()
              .collection(name)
              .conflicts(Filter.all())
              .filter(conflict -> Set.of(FIELD, TAGS).contains(conflict.path()))
              .filter(conflict -> !hasPurgedBase(run, peer, name, conflict))
              .filter(
                  conflict -> !Exemption.PURGED.covers(run.mayPurge() && hasPurgedTag(conflict)))
              .toList();
      run.check(
          conflicts.isEmpty(),
          Invariant.CONFLICTS_RESOLVED,
          () -> peer + " still has " + conflicts);
    }
    DocumentLocation.ALL.forEach(
        location -> checkTags(run, DocumentView.read(run, peer, location).orElseThrow()));
  }

  /**
   * Returns true if a purge has blanked a write of the field that two concurrent writes of the
   * field had seen. Both handlers need the base, so the conflict must then stay.
   */
  private static boolean hasPurgedBase(Run run, Peer peer, String collection, Conflict conflict) {
    DocumentId id = peer.database().collection(collection).documentId(conflict.id());
    ScopeId scope = peer.database().scope(collection).scopeId();
    List<Block> history = run.ask(peer, replica -> replica.history(id));
    Map<Cid, List<Block>> versions = new HashMap<>();
    List<Block> purged = new ArrayList<>();
    for (Block block : history) {
      List<List<Value>> written =
          valuesOf(run.recorder.original(scope, block.cid()), conflict.path());
      if (!written.isEmpty()) {
        versions.put(block.cid(), PurgeChecks.ancestors(history, List.of(block.cid())));
      }
      if (!written.equals(valuesOf(block, conflict.path()))) {
        purged.add(block);
      }
    }
    for (List<Block> ours : versions.values()) {
      for (List<Block> theirs : versions.values()) {
        if (!ours.containsAll(theirs)
            && !theirs.containsAll(ours)
            && purged.stream().anyMatch(base -> ours.contains(base) && theirs.contains(base))) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hasPurgedTag(Conflict conflict) {
    return conflict.path().equals(TAGS)
        && conflict.values().stream().anyMatch(list -> elements(list).contains(Value.NULL));
  }

  private static List<List<Value>> valuesOf(Block block, String field) {
    return Payload.of(block).ops().stream()
        .filter(op -> op.container().key().equals(Optional.of(Value.of(field))))
        .map(Op::values)
        .toList();
  }

  /**
   * The handler of docs/explanation/conflicts.md: a tag stays unless one side has removed the tag.
   */
  private static Set<Value> mergeTags(Optional<Value> base, Value ours, Value theirs) {
    Set<Value> tags = new TreeSet<>(Sort.ofValues());
    tags.addAll(elements(ours));
    tags.addAll(elements(theirs));
    base.stream()
        .flatMap(list -> elements(list).stream())
        .filter(tag -> !elements(ours).contains(tag) || !elements(theirs).contains(tag))
        .forEach(tags::remove);
    return tags;
  }

  private static List<Value> elements(Value list) {
    return ((Value.ListValue) list).values();
  }

  private static Value tagOf(Write write) {
    return Value.of("tag " + (1_000 + write.number()));
  }

  /** Sets the list of tags, with a new tag and often without the newest earlier tag. */
  static void editTags(Run run, SeededRandom random) {
    boolean removes = random.chance(0.5);
    Peer peer = run.drawPeer(random);
    editTags(run, peer, DocumentLocation.draw(random), removes);
  }

  /** Adds a tag, optionally in place of the last tag. */
  static void editTags(Run run, Peer peer, DocumentLocation location, boolean removes) {
    EditActions.update(
        run,
        peer,
        location,
        removes ? "replaces a tag" : "adds a tag",
        (write, seen) -> {
          List<Value> tags = new ArrayList<>(seen.list(TAGS).orElse(List.of()));
          if (removes && !tags.isEmpty()) {
            tags.remove(tags.size() - 1);
          }
          tags.add(tagOf(write));
          run.model.tags.put(write, tags);
          run.model.replacedTags.put(
              write, peer.find(location.collection()).orElseThrow().conflicts(location.id(), TAGS));
          return Change.set(TAGS, tags);
        });
  }

  /** A handler replaces all values that its device has received, including the revoked values. */
  private static boolean isOverwrittenWhileRevoked(Run run, Edit remover, Expectation expected) {
    return Exemption.CONFLICT.covers(
        run.rights.isContested(remover)
            && expected
                .ofKind(Edit.Kind.BACKGROUND)
                .anyMatch(
                    edit -> edit.past.contains(remover) && !edit.author.equals(remover.author)));
  }

  /** Returns true if a user has kept a tag while the list without the tag was a losing value. */
  private static boolean isOverwrittenAsConflict(Run run, Value tag, Edit remover, Set<Edit> sets) {
    return Exemption.CONFLICT.covers(
        sets.stream()
            .filter(edit -> edit.past.contains(remover))
            .flatMap(edit -> edit.write.stream())
            .filter(write -> run.model.tags.get(write).contains(tag))
            .flatMap(write -> run.model.replacedTags.get(write).stream().skip(1))
            .anyMatch(losing -> !elements(losing).contains(tag)));
  }

  /**
   * Returns true if a list lacks a tag because of a delete, and another user has concurrently
   * written the tag after receiving the same delete. The base of the two lists lacks the tag.
   */
  private static boolean isAddedAgain(Run run, Edit adder, Edit remover, Set<Edit> sets) {
    Value tag = tagOf(adder.write.orElseThrow());
    return run.model.replacedTags.get(remover.write.orElseThrow()).stream()
            .noneMatch(seen -> elements(seen).contains(tag))
        && sets.stream()
            .filter(remover::isConcurrentWith)
            .filter(
                edit ->
                    edit.write.filter(write -> run.model.tags.get(write).contains(tag)).isPresent())
            .flatMap(edit -> edit.past.stream())
            .anyMatch(
                one ->
                    one.kind == Edit.Kind.DELETE
                        && one.past.contains(adder)
                        && remover.past.contains(one));
  }

  /**
   * Returns true if a delete and a purge have removed a list that a concurrent edit would restore.
   */
  private static boolean isPurgedAfterDelete(Run run, DocumentView view, Edit adder) {
    Value tag = tagOf(adder.write.orElseThrow());
    return Exemption.PURGED.covers(
        view.expected().ofKind(Edit.Kind.DELETE).anyMatch(delete -> delete.past.contains(adder))
            && run.ask(view.peer(), replica -> replica.history(view.document().id())).stream()
                .filter(block -> block.isStub() && block.cid().equals(adder.cid))
                .anyMatch(
                    stub ->
                        valuesOf(stub, TAGS).stream().noneMatch(values -> values.contains(tag))));
  }

  /** Checks that each tag is present unless a user has set a list without the tag. */
  private static void checkTags(Run run, DocumentView view) {
    Expectation expected = view.expected();
    List<Value> shown = view.shown().flatMap(one -> one.list(TAGS)).orElse(List.of());
    // A conflict with a purged base stays, and then one of its values must show each change.
    List<List<Value>> lists = new ArrayList<>(List.of(shown));
    view
        .peer()
        .find(view.location().collection())
        .orElseThrow()
        .conflicts(view.location().id(), TAGS)
        .stream()
        .skip(1)
        .forEach(losing -> lists.add(elements(losing)));
    Set<Edit> sets =
        Ledger.select(
            expected.edits,
            edit -> edit.origin().write.filter(run.model.tags::containsKey).isPresent());
    for (Edit adder :
        Ledger.select(sets, edit -> edit.write.isPresent() && expected.isInEffect(edit))) {
      Value tag = tagOf(adder.write.orElseThrow());
      Set<Edit> later = Ledger.select(sets, edit -> edit.past.contains(adder));
      Set<Edit> removers =
          Ledger.select(
              later,
              edit ->
                  edit.write.filter(write -> !run.model.tags.get(write).contains(tag)).isPresent());
      if (Exemption.CONFLICT.covers(
          later.stream().anyMatch(edit -> edit.target.isPresent())
              || run.rights.isContested(adder))) {
        continue; // An undo, or a handler that did not see the revoked tag, has set the whole list.
      }
      if (lists.stream().allMatch(list -> list.contains(tag))
          ? removers.stream()
              .filter(expected::isInEffect)
              .filter(remover -> !isAddedAgain(run, adder, remover, later))
              .filter(remover -> !isOverwrittenWhileRevoked(run, remover, expected))
              .anyMatch(remover -> !isOverwrittenAsConflict(run, tag, remover, later))
          : removers.isEmpty()
              && lists.stream().noneMatch(list -> list.contains(tag))
              && !isPurgedAfterDelete(run, view, adder)) {
        run.fail(
            removers.isEmpty() ? Invariant.DURABILITY : Invariant.STAYS_REMOVED,
            Optional.empty(),
            view + " has the tags " + shown + ", and " + tag + " was removed by " + removers);
      }
    }
  }
}
