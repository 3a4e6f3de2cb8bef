package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Document;
import dev.pleach.replica.SyncResult;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Performs the actions of devices that are online only briefly, and reach only their host. */
final class HostActions {
  private HostActions() {}

  static void meetInterrupted(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    int frames = random.between(3, 30);
    run.log(peer + " meets the host for " + frames + " frames");
    run.network.meet(peer.device, run.host(), frames);
  }

  static void sync(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    boolean staysOnline = random.chance(0.5);
    sync(run, peer, Duration.ofMillis(random.pick(List.of(150, 5_000, 60_000))), staysOnline);
  }

  /** Calls {@code sync}, and goes offline as soon as the call returns. */
  static void sync(Run run, Peer peer, Duration timeout) {
    sync(run, peer, timeout, false);
  }

  private static void sync(Run run, Peer peer, Duration timeout, boolean staysOnline) {
    run.log(peer + " syncs with the host for up to " + timeout);
    run.network.disconnectAll();
    run.network.pass(Duration.ofSeconds(3)); // The devices notice the end of earlier connections.
    run.network.heal();
    run.network.devices().stream()
        .filter(other -> other != peer.device && other != run.host())
        .forEach(run.network::partition);
    run.startCrashedDevices();
    try {
      SyncResult result = peer.device.pleach().sync(timeout);
      run.logResult(result.outcome().name());
      if (result.isComplete() && staysOnline) {
        checkNothingChanges(run, peer);
      }
    } finally {
      run.resetLinks();
    }
  }

  /** Checks that neither the device nor the host had anything left to do. */
  private static void checkNothingChanges(Run run, Peer peer) {
    Map<String, List<Document>> documents = peer.readAll();
    Set<Cid> hosted = run.ledger.blocksOn(run.host());
    int earlier = run.recorder.size();
    run.logResult("stays online");
    run.network.settle();
    if (writesInBackground(run) || !peer.device.isRunning()) {
      return;
    }
    Map<String, List<Document>> later = peer.readAll();
    run.check(
        documents.equals(later),
        Invariant.COMPLETE_IS_FINAL,
        () -> peer + " showed " + documents + ", and now shows " + later);
    // A restored host renews its own key, which is no work of the sync.
    List<Cid> renewals =
        run.recorder.blocksSince(earlier).stream()
            .filter(block -> run.has(Feature.HOST_LOSS) && EntryKind.KEY_BINDING.matches(block))
            .map(Block::cid)
            .filter(cid -> run.recorder.firstDeviceOf(cid).equals(run.host().name()))
            .limit(1)
            .toList();
    List<String> added =
        run.ledger.blocksOn(run.host()).stream()
            .filter(cid -> !hosted.contains(cid) && !renewals.contains(cid))
            .map(run.recorder::describe)
            .sorted()
            .toList();
    run.check(
        added.isEmpty(),
        Invariant.COMPLETE_IS_FINAL,
        () -> "after the complete sync of " + peer + ", the host has received " + added);
  }

  /** Returns true if the application writes without a call, or a device has another source. */
  private static boolean writesInBackground(Run run) {
    return run.has(Feature.RETENTION) || run.has(Feature.CONFLICT_HANDLER) || run.usesFolder();
  }
}
