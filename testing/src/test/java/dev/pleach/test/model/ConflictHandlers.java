package dev.pleach.test.model;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Watch;
import dev.pleach.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.List;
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
    DocumentLocation location = DocumentLocation.draw(random);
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

  /** Checks that each tag is present unless a user has set a list without the tag. */
  private static void checkTags(Run run, DocumentView view) {
    Expectation expected = view.expected();
    List<Value> shown = view.shown().flatMap(one -> one.list(TAGS)).orElse(List.of());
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
      if (shown.contains(tag)
          ? removers.stream()
              .filter(expected::isInEffect)
              .anyMatch(remover -> !isOverwrittenAsConflict(run, tag, remover, later))
          : removers.isEmpty()) {
        Optional<Cause> cause =
            new MergeCauses(expected, run)
                .of(adder)
                .or(
                    () ->
                        Cause.PURGED_BASE.when(
                            !removers.isEmpty()
                                && run.recorder.targets().contains(adder.document.id())))
                .or(
                    () ->
                        Cause.TAG_BEFORE_DELETE.when(
                            !removers.isEmpty()
                                && removers.stream()
                                    .allMatch(
                                        remover ->
                                            remover.past.stream()
                                                .anyMatch(
                                                    one ->
                                                        one.kind == Edit.Kind.DELETE
                                                            && one.past.contains(adder)))));
        run.fail(
            removers.isEmpty() ? Invariant.DURABILITY : Invariant.STAYS_REMOVED,
            cause,
            view + " has the tags " + shown + ", and " + tag + " was removed by " + removers);
      }
    }
  }
}
