package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tracks the calls that give up the right to write, and whose entries wait for unsent work. */
final class Resignations {
  private final Run run;
  private final List<Call> waiting = new ArrayList<>();
  private final Map<Cid, Call> callsByEntry = new HashMap<>();

  /**
   * A call that has written no entry.
   *
   * @param position the number of blocks before the call
   * @param signIns the number of invites that devices had presented before the call
   */
  private record Call(Decision decision, SignIn signIn, int position, int signIns) {}

  Resignations(Run run) {
    this.run = run;
  }

  /** Records a call without entries. Leaving replaces an earlier call that steps down. */
  void add(Decision decision, int position, boolean hasReturned) {
    if (hasReturned) {
      waiting.removeIf(
          one ->
              one.decision.decider().equals(decision.decider())
                  && one.decision.isAboutDevice() == decision.isAboutDevice());
    }
    SignIn signIn = run.signIns.current(decision.decider());
    waiting.add(new Call(decision, signIn, position, run.signIns.all().size()));
  }

  /** Returns the calls of a sign-in that have no entries yet. */
  Stream<Decision> waitingIn(SignIn signIn) {
    return waiting.stream().filter(one -> one.signIn.equals(signIn)).map(Call::decision);
  }

  /** Returns true if an entry has waited, and its call precedes the call of a sign-in. */
  boolean wasCalledBefore(Cid entry, SignIn signIn) {
    return Optional.ofNullable(callsByEntry.get(entry))
        .filter(call -> call.signIns <= run.signIns.all().indexOf(signIn))
        .isPresent();
  }

  /** Removes the calls whose entries the devices have written since, and returns the decisions. */
  List<Decision> takeWritten() {
    List<Decision> written = new ArrayList<>();
    for (Call call : List.copyOf(waiting)) {
      List<Cid> entries = entriesOf(call);
      if (!entries.isEmpty() && waiting.remove(call)) {
        if (callsByEntry.putIfAbsent(entries.get(0), call) == null) {
          Set<Cid> received = new HashSet<>(call.decision.received());
          received.addAll(run.recorder.withAncestors(block(entries.get(0)).links()));
          written.add(call.decision.withEntries(entries).withReceived(received));
        }
      }
    }
    return written;
  }

  private List<Cid> entriesOf(Call call) {
    Peer peer = call.decision.decider();
    EntryKind kind = call.decision.isAboutDevice() ? EntryKind.DEVICE_REMOVAL : EntryKind.ROLE;
    List<Cid> all =
        kind.writtenSince(run, call.position, peer).stream()
            .filter(entry -> run.signIns.of(entry).equals(call.signIn))
            .toList();
    if (call.decision.isAboutDevice()) {
      return all.stream().filter(one -> EntryKind.removes(block(one), peer.device)).toList();
    }
    // The entries for the linked members are in the same commit as that for the primary member.
    String primary = run.signIns.idOf(call.decision.subject());
    return all.stream()
        .filter(entry -> HexFormat.of().formatHex(block(entry).payload()).contains(primary))
        .limit(1)
        .map(run.recorder::timeOf)
        .flatMap(time -> all.stream().filter(entry -> run.recorder.timeOf(entry).equals(time)))
        .toList();
  }

  private Block block(Cid entry) {
    return run.recorder.blocksSince(run.recorder.positionOf(entry)).get(0);
  }
}
