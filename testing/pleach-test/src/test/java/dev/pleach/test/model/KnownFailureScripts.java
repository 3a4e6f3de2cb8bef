package dev.pleach.test.model;

import dev.pleach.docdb.Filter;
import dev.pleach.test.NetworkInspector;
import java.util.List;

/** Reproduces the known failures that have no seed in {@code known-failures.txt}. */
final class KnownFailureScripts {
  private KnownFailureScripts() {}

  static void perform(Cause cause, Script script) {
    switch (cause) {
      case COPIED_CHARACTER -> revertDeletionTwice(script);
      case UNSCANNED_HOST -> subscribeBesideFullHost(script);
      default -> throw new IllegalArgumentException(cause + " has no script");
    }
    new FinalChecks(script.run).check();
  }

  private static void revertDeletionTwice(Script script) {
    for (boolean replaces : List.of(false, true)) {
      script.update(
          script.owner, (write, seen) -> EditActions.type(script.run, write, seen, 0, replaces));
    }
    List<Edit> deletion = script.lastCall();
    script.meet(script.owner, script.writer);
    UndoActions.revert(script.run, script.owner, deletion);
    UndoActions.revert(script.run, script.writer, deletion);
  }

  private static void subscribeBesideFullHost(Script script) {
    Run run = script.run;
    Peer subscriber = script.writer;
    subscriber.database().subscriptions(DocumentLocation.JOBS).subscribe("a", Filter.eq("rank", 0));
    script.write(script.admin);
    script.meet(script.admin, subscriber);
    NetworkInspector.connect(run.network, subscriber.device, script.admin.device);
    NetworkInspector.connect(run.network, subscriber.device, run.host());
    HostScanActions.checkQuietConnection(run, subscriber, true);
    run.resetLinks();
  }
}
