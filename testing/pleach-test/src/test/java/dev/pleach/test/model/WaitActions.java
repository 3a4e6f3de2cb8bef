package dev.pleach.test.model;

import dev.pleach.docdb.WriteResult;
import dev.pleach.replica.SyncResult;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Calls the waits while two devices are connected, and checks each claim at the moment when the
 * call returns.
 */
final class WaitActions {
  private WaitActions() {}

  static void await(Run run, SeededRandom random) {
    List<Peer> pair = NetworkActions.drawPair(run, random);
    Peer peer = pair.get(0);
    Peer other = pair.get(1);
    String collection = random.pick(DocumentLocation.COLLECTIONS);
    Duration timeout = Duration.ofMillis(random.pick(List.of(0, 80, 5_000, 30_000)));
    run.log(peer + " connects to " + other + ", and waits up to " + timeout);
    run.network.disconnectAll();
    run.network.pass(Duration.ofSeconds(3)); // The devices notice the end of earlier connections.
    Set<Edit> before = run.ledger.editsOn(peer.device);
    before.addAll(run.ledger.editsOn(other.device));
    run.connectAll();
    run.network.partition(peer.device, other.device);
    run.startCrashedDevices();
    try {
      switch (random.nextInt(5)) {
        case 0 -> awaitPeers(run, peer, random.between(1, 2), timeout);
        case 1 -> {
          if (peer.database().awaitInitialSync(collection, timeout)
              && !peer.subscribed.contains(collection)) {
            run.claims.checkComplete(peer, collection, "awaitInitialSync");
          }
        }
        case 2 -> {
          if (run.completesWithin(peer, peer.device.pleach().replica().awaitInSync(), timeout)) {
            run.claims.checkInSync(peer, other, before, "awaitInSync");
          }
        }
        default -> {
          SyncResult result = peer.device.pleach().sync(timeout);
          run.logResult(result.outcome().name());
          List<Edit> unsent =
              SyncStateChecks.unsentEdits(run, peer).stream()
                  .filter(
                      edit ->
                          before.contains(edit)
                              && !peer.closed.contains(edit.location().collection()))
                  .toList();
          run.check(
              !result.isComplete() || unsent.isEmpty(),
              Invariant.DELIVERED,
              () -> "the sync of " + peer + " is complete, but no other device has had " + unsent);
          if (result.synced().contains(other.device.peerId())) {
            run.claims.checkInSync(peer, other, before, "sync");
          }
        }
      }
    } finally {
      run.resetLinks();
    }
  }

  private static void awaitPeers(Run run, Peer peer, int peers, Duration timeout) {
    List<Edit> call =
        run.ledger.editsOn(peer.device).stream()
            .filter(edit -> edit.author.equals(peer.name()))
            .reduce((first, second) -> second)
            .map(edit -> edit.call)
            .orElse(List.of());
    WriteResult write = () -> call.stream().map(edit -> edit.cid).toList();
    if (peer.database().awaitPeers(write, peers, timeout)) {
      run.claims.checkDelivered(peer, call, peers);
    }
  }
}
