package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.simulator.SeededRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Performs chosen steps instead of random steps, for situations that few seeds reach. */
final class Script {
  static final DocumentLocation JOB = DocumentLocation.ALL.get(0);

  final Run run;
  final Peer owner;
  final Peer admin;
  final Peer writer;

  private Script(Run run) {
    this.run = run;
    this.owner = run.owner();
    this.admin = run.peers.get(1);
    this.writer = run.peers.get(2);
  }

  static Outcome execute(Set<Feature> features, Consumer<Script> steps) {
    return Run.execute(new Scenario(1, features, List.of()), run -> steps.accept(new Script(run)));
  }

  /** Updates {@link #JOB}, or inserts the document if the device lacks the document. */
  Write write(Peer peer) {
    return update(peer, (write, seen) -> Change.set("rank", write.number()));
  }

  Write update(Peer peer, BiFunction<Write, Document, Change> change) {
    EditActions.update(run, peer, JOB, "writes", change);
    run.conservation.check();
    return lastCall().get(0).write.orElseThrow();
  }

  List<Edit> lastCall() {
    return run.model.revertible.get(run.model.revertible.size() - 1);
  }

  /** Commits a transaction of both collections that exceeds one frame and includes {@link #JOB}. */
  void transfer(Peer peer) {
    byte[] padding = new byte[EditActions.PADDING_BYTES];
    SeededRandom.of(1).fill(padding);
    EditActions.transfer(run, peer, JOB, 0, padding);
    run.conservation.check();
  }

  void erase(Peer peer) {
    RemovalActions.erase(run, peer, JOB);
    run.conservation.check();
  }

  void evict(Peer peer, String collection) {
    RemovalActions.evict(run, peer, collection, UnsentChanges.KEEP, false);
    run.conservation.check();
  }

  void grant(Peer member, Role role) {
    MemberActions.changeRole(run, owner, member, Optional.of(role));
    run.conservation.check();
  }

  void meet(Peer one, Peer other) {
    NetworkActions.meet(run, one, other);
    run.conservation.check();
  }

  DocumentView view(Peer peer) {
    return DocumentView.read(run, peer, JOB).orElseThrow();
  }
}
