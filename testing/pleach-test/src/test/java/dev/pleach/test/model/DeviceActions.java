package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.Document;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Performs the actions that inject faults into a single device. */
final class DeviceActions {
  private DeviceActions() {}

  static void restart(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    boolean crashes = random.chance(0.5);
    run.log(peer + (crashes ? " loses power and starts" : " restarts"));
    run.network.settle();
    Map<String, List<Document>> before = peer.readAll();
    Set<Cid> blocks = run.ledger.blocksOn(peer.device);
    if (crashes) {
      peer.device.crash();
    }
    peer.device.restart();
    run.network.settle();
    Map<String, List<Document>> after = peer.readAll();
    run.check(
        before.equals(after) || !blocks.equals(run.ledger.blocksOn(peer.device)),
        Invariant.RESTART_CHANGES_NOTHING,
        () ->
            peer
                + " returned "
                + Checks.abbreviate(before)
                + ", and now "
                + Checks.abbreviate(after));
    run.checkSettled();
  }

  /** The conversion begins ten seconds after the start, so it may overlap with any later step. */
  static void startOnOldFormat(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    run.log(peer + " loses power, and starts on a store of format 5");
    peer.device.crash();
    // A crash between the tester's own commits would leave a store that no release can write.
    NetworkInspector.disk(peer.device).crashNoMore();
    try (Store store = NetworkInspector.disk(peer.device).open()) {
      expandAllDocuments(StoredMarks.logicalView(store));
    }
    peer.device.restart();
    run.network.pass(Duration.ofSeconds(random.between(6, 11)));
  }

  /** A document without its row in the table of scopes cannot be small, and stays expanded. */
  private static void expandAllDocuments(Store store) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            "scope",
            new byte[0],
            new byte[0],
            (key, value) -> rows.add(IndexRow.put("scope", key, value)));
    List<IndexRow> deletions =
        rows.stream().map(row -> IndexRow.delete("scope", row.key())).toList();
    store.commit(new Batch(List.of(), List.of(), deletions, List.of()));
    StateRecord conversion = StateRecord.put("upgrade/small-documents", new byte[0]);
    store.commit(new Batch(List.of(), List.of(), rows, List.of(conversion)));
  }

  static void crash(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    int writes = random.between(1, 4);
    CrashPoint point = random.pick(List.of(CrashPoint.values()));
    run.log(peer + " will crash at write " + writes + " from now, " + point);
    peer.device.crashAtWrite(writes, point);
  }

  static void snapshotOrRestore(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    if (random.chance(0.3) || peer.snapshot.isEmpty()) {
      run.log(peer + " takes a snapshot");
      peer.snapshot = Optional.of(peer.device.snapshot());
    } else {
      restore(run, peer);
    }
  }

  static void restore(Run run, Peer peer) {
    run.log(peer + " is restored from its snapshot");
    RemovalActions.recordDiscard(run, peer, any -> true);
    run.model.discards.merge(peer.name(), 1, Integer::sum);
    run.model.signedOut.removeIf(signIn -> signIn.peer().equals(peer));
    peer.device.restore(peer.snapshot.orElseThrow());
    run.network.pass(Duration.ofSeconds(1)); // A repeated call must not create the same block.
  }

  static void fillOrFreeDisk(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    peer.isDiskFull = !peer.isDiskFull;
    run.log(peer + (peer.isDiskFull ? " fills its disk" : " frees its disk"));
    if (peer.isDiskFull) {
      peer.device.fillDisk();
    } else {
      peer.device.freeDisk();
    }
  }

  static void changeTime(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    if (random.chance(0.25)) {
      run.log("25 hours pass");
      run.network.pass(Duration.ofHours(25));
    } else {
      int hours = random.pick(List.of(0, 1, -1, 100, -100_000));
      run.log("the clock of " + peer + " is off by " + hours + " hours");
      peer.device.setClockOffset(Duration.ofHours(hours));
      if (hours < -1) {
        run.model.behindByYears.add(peer);
      }
    }
  }

  static void pause(Run run, SeededRandom random) {
    pause(run, random.pick(List.of(1, 3, 8, 15, 40)));
  }

  /** Stops all devices for some days, which takes no CPU time because no timer runs. */
  static void pause(Run run, int days) {
    run.log("all devices are off for " + days + " days");
    List<TestDevice> running =
        run.network.devices().stream().filter(TestDevice::isRunning).toList();
    try {
      running.forEach(TestDevice::stop);
      run.network.pass(Duration.ofDays(days));
    } finally {
      run.startCrashedDevices();
      running.forEach(TestDevice::start);
    }
  }

  static void failAfterWrite(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    run.log("the store of " + peer + " will throw after its next write");
    peer.hasInDoubtCommit = true;
    NetworkInspector.failAfterNextWrite(peer.device);
  }
}
