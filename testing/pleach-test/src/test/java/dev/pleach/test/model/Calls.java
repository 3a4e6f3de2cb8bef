package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.WriteResult;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes the calls that edit tracked documents, records their edits, and checks their results. */
final class Calls {
  private final Run run;

  Calls(Run run) {
    this.run = run;
  }

  /** Makes a call that is a new step for undo. */
  void write(Peer peer, List<Intent> intents, Supplier<WriteResult> call) {
    List<Cid> acknowledged = new ArrayList<>();
    List<Edit> edits = commit(peer, intents, () -> acknowledged.addAll(call.get().commits()));
    run.check(
        edits.stream().allMatch(edit -> acknowledged.contains(edit.cid)),
        Invariant.CALL_RESULT,
        () -> "the result of the call omits " + edits);
    if (!edits.isEmpty()) {
      peer.addUndoStep(edits);
      run.lastWriter = peer;
      run.model.revertible.add(edits);
    }
    run.sequential.syncAndCompare();
  }

  /**
   * Makes a call and returns its edits. The disk shows whether a call that a fault has interrupted
   * took effect.
   */
  List<Edit> commit(Peer peer, List<Intent> intents, Runnable call) {
    Map<Intent, DocumentView> before = new LinkedHashMap<>();
    intents.forEach(
        intent ->
            DocumentView.read(run, peer, intent.location())
                .ifPresent(view -> before.put(intent, view)));
    before.values().forEach(run.conservation::onCall);
    before.replaceAll((intent, view) -> run.visibility.baseOfWrite(view));
    Set<Role> roles = run.rights.possibleRoles(peer);
    Set<Edit> earlier = run.ledger.edits(any -> true);
    run.theft.ifPresent(theft -> theft.checks.beforeWrite(peer, intents));
    try {
      call.run();
    } catch (RuntimeException e) {
      List<Edit> edits = record(peer, before, earlier);
      if (Refusals.isRefusal(e)) {
        // A decision may arrive while a subscriber waits for a document.
        Set<Role> rolesDuringCall = EnumSet.copyOf(roles);
        rolesDuringCall.addAll(run.rights.possibleRoles(peer));
        run.check(
            edits.isEmpty(), Invariant.CALL_RESULT, () -> "a refused call has stored " + edits);
        run.check(
            Refusals.isJustified(run, e, rolesDuringCall, before),
            Invariant.CALL_RESULT,
            () -> peer + " refuses a valid call: " + e);
      } else if (!edits.isEmpty()) {
        peer.clearUndoSteps(); // The application cannot know whether the call is a step.
        run.sequential.apply(before, edits);
        run.sequential.syncAndCompare();
      }
      throw e;
    }
    List<Edit> edits = record(peer, before, earlier);
    run.check(
        edits.isEmpty()
            || Stream.concat(roles.stream(), run.rights.possibleRoles(peer).stream())
                .anyMatch(Role::mayWrite),
        Invariant.RIGHTS,
        () -> peer + " writes as " + roles);
    before.forEach(
        (intent, view) ->
            run.check(
                intent.target().isPresent()
                    || edits.stream().anyMatch(edit -> edit.document.equals(view.document())),
                Invariant.DURABILITY,
                () -> "the call has returned, but " + view + " has no new commit on the disk"));
    run.sequential.apply(before, edits);
    return edits;
  }

  private List<Edit> record(Peer peer, Map<Intent, DocumentView> before, Set<Edit> earlier) {
    Set<Edit> added =
        run.ledger.edits(edit -> !earlier.contains(edit) && edit.author.equals(peer.name()));
    List<Edit> edits = new ArrayList<>();
    before.forEach(
        (intent, view) ->
            added.stream()
                .filter(edit -> edit.document.equals(view.document()))
                .filter(edit -> edit.kind != Edit.Kind.OVERRIDE)
                .findFirst()
                .ifPresent(
                    edit -> {
                      // A subscriber may have fetched the document during the call.
                      Expectation found =
                          view.expected().edits.containsAll(edit.past)
                              ? view.expected()
                              : new Expectation(
                                  edit.past,
                                  Optional.of(peer)
                                      .filter(one -> one.device.isRunning())
                                      .flatMap(one -> DocumentView.read(run, one, view.location()))
                                      .map(now -> now.expected().revoked)
                                      .orElse(Set.of()));
                      boolean exists =
                          found != view.expected() ? found.exists() : view.shown().isPresent();
                      edit.kind =
                          intent.kind() == Edit.Kind.CREATE && exists
                              ? Edit.Kind.UPDATE
                              : intent.kind();
                      edit.found = Optional.of(found.content());
                      edit.write = intent.write();
                      edit.target = intent.target();
                      if (edit.kind == Edit.Kind.DELETE
                          && edit.origin().isUpsert()
                          && found.edits.stream()
                              .anyMatch(
                                  other ->
                                      other.write.isPresent()
                                          && !other.equals(edit.origin())
                                          && found.isInEffect(other))) {
                        edit.kind = Edit.Kind.UPDATE; // The other writes keep the document.
                      }
                      edit.call = edits;
                      checkRestore(edit, added, exists);
                      edits.add(edit);
                      run.check(
                          view.expected().edits.stream()
                              .allMatch(
                                  one ->
                                      edit.past.contains(one)
                                          || view.expected().revoked.contains(one)),
                          Invariant.CAUSALITY,
                          () -> edit + " does not follow all visible edits on its device");
                    }));
    return edits;
  }

  /** Checks that the undo of a delete writes no copy. */
  private void checkRestore(Edit edit, Set<Edit> added, boolean existed) {
    run.check(
        edit.kind != Edit.Kind.RESTORE
            || existed
            || added.stream()
                .anyMatch(one -> one.kind == Edit.Kind.OVERRIDE && edit.past.contains(one)),
        Invariant.REVERTED,
        () -> edit + " has written a copy");
  }
}
