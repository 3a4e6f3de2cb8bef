package dev.pleach.test.model;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.SyncResult;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.DeviceSnapshot;
import dev.pleach.test.NetworkInspector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Performs the actions of subscribers that scan a private host, and of the other members. */
final class HostScanActions {
  /** The number of untracked jobs, which is enough for several pages of the small size. */
  private static final int EXTRA_JOBS = 8;

  private static final int RANKS = 6;

  /** The time in which a subscriber must finish a scan of a few documents. */
  private static final Duration SCAN_TIME_MAX = Duration.ofMinutes(2);

  /** The time in which a subscriber beside a member must notice a change of the host. */
  private static final Duration COMPARISON_DELAY_MAX = Duration.ofMinutes(1);

  private HostScanActions() {}

  static void insertExtraJobs(Run run) {
    run.owner()
        .database()
        .collection(DocumentLocation.JOBS)
        .insertMany(
            IntStream.range(0, EXTRA_JOBS)
                .mapToObj(number -> Document.of("_id", "extra" + number, "rank", number % RANKS))
                .toList());
  }

  private static Peer drawSubscriber(Run run, SeededRandom random) {
    Peer other = run.drawPeer(random);
    return random.chance(0.7) || other.subscribed.isEmpty() ? run.peers.get(2) : other;
  }

  private static Peer drawOther(Run run, Peer subscriber, SeededRandom random) {
    return NetworkActions.drawPair(run, random).stream()
        .filter(peer -> !peer.equals(subscriber))
        .findFirst()
        .orElseThrow();
  }

  /** Replaces a subscription by a filter with a bound, which is often narrower or wider. */
  static void moveBound(Run run, SeededRandom random) {
    subscribe(run, drawSubscriber(run, random), DocumentLocation.draw(random).collection(), random);
  }

  static void subscribe(Run run, Peer peer, String collection, SeededRandom random) {
    int bound = random.nextInt(RANKS - 1);
    boolean isUpper = random.chance(0.8);
    Filter filter = isUpper ? Filter.lte("rank", bound) : Filter.gt("rank", bound);
    run.log(
        peer + " subscribes to " + collection + " with rank " + (isUpper ? "<= " : "> ") + bound);
    peer.subscribed.add(collection);
    peer.database().subscriptions(collection).subscribe("a", filter);
  }

  static void switchScans(Run run, SeededRandom random) {
    setScans(run, drawSubscriber(run, random), random.chance(0.4));
  }

  private static void setScans(Run run, Peer peer, boolean isOn) {
    run.log(peer + " turns the scans " + (isOn ? "on" : "off"));
    peer.device.pleach().setScansHosts(isOn);
  }

  static void crashHost(Run run, SeededRandom random) {
    run.log("the host loses power and starts");
    run.host().crash();
    run.host().start();
    run.network.pass(Duration.ofMillis(random.between(0, 200)));
  }

  static void upload(Run run, SeededRandom random) {
    meetHost(run, drawOther(run, run.peers.get(2), random));
  }

  private static void meetHost(Run run, Peer peer) {
    run.log(peer + " meets the host");
    run.network.meet(peer.device, run.host());
    run.startCrashedDevices();
  }

  static void writeAndUpload(Run run, SeededRandom random) {
    meetHost(run, writeAsOther(run, run.peers.get(2), random));
  }

  /** Gives a subscriber a write that the host lacks. The subscriber often scans the host next. */
  static void writeAndMeetSubscriber(Run run, SeededRandom random) {
    Peer subscriber = drawSubscriber(run, random);
    NetworkActions.meet(run, writeAsOther(run, subscriber, random), subscriber);
    if (random.chance(0.6)) {
      run.conservation.check();
      scan(run, subscriber, random);
    }
  }

  /** Restores the host after a scan, so that the host uses the numbers of the cursor again. */
  static void restoreBetweenScans(Run run, SeededRandom random) {
    Peer subscriber = run.peers.get(2);
    DeviceSnapshot snapshot = run.host().snapshot();
    run.log("the host takes a snapshot");
    for (int writes = random.between(1, 4); writes > 0; writes--) {
      writeAndUpload(run, random);
    }
    scan(run, subscriber, random);
    meetHost(run, run.owner());
    run.conservation.check();
    if (HostLossActions.hasOtherCopies(run)) {
      run.log("the host is restored from the snapshot");
      run.host().restore(snapshot);
      writeAndUpload(run, random);
      scan(run, subscriber, random);
    }
  }

  /** Changes a rank on another device than the subscriber, and returns that device. */
  private static Peer writeAsOther(Run run, Peer subscriber, SeededRandom random) {
    Peer peer = drawOther(run, subscriber, random);
    DocumentLocation extra =
        new DocumentLocation(DocumentLocation.JOBS, "extra" + random.nextInt(EXTRA_JOBS));
    // Only the owner writes the extra jobs, because the tester must know each revoked write.
    boolean isExtra =
        random.chance(0.7) && peer.equals(run.owner()) && peer.read(extra).isPresent();
    DocumentLocation location = isExtra ? extra : DocumentLocation.draw(random);
    int rank = drawRank(subscriber, location, random);
    if (isExtra) {
      // The tester does not track this write, so the tester starts a new undo manager afterwards.
      peer.undo.ifPresent(UndoManager::close);
      peer.undo = Optional.empty();
      peer.clearUndoSteps();
      run.log(peer + " sets rank " + rank + " in " + extra);
      peer.find(extra.collection())
          .orElseThrow()
          .updateOne(extra.filter(), Update.set("rank", rank));
    } else {
      EditActions.update(
          run, peer, location, "sets rank " + rank, (write, seen) -> Change.set("rank", rank));
    }
    run.conservation.check();
    return peer;
  }

  /** Prefers a rank with which a document starts or stops to match an upper bound. */
  private static int drawRank(Peer subscriber, DocumentLocation location, SeededRandom random) {
    if (random.chance(0.3)) {
      return random.nextInt(RANKS);
    }
    return subscriber.read(location).isPresent() ? RANKS - 1 : 0;
  }

  static void scan(Run run, SeededRandom random) {
    Peer peer = drawSubscriber(run, random);
    if (random.chance(0.5)
        && peer.database().subscriptions(DocumentLocation.JOBS).list().isEmpty()) {
      subscribe(run, peer, DocumentLocation.JOBS, random);
    }
    scan(run, peer, random);
  }

  /**
   * Connects a subscriber to the host, and sometimes also to a member that cannot reach the host.
   * Each report of complete documents is checked at once.
   */
  private static void scan(Run run, Peer peer, SeededRandom random) {
    Optional<Peer> member =
        Optional.of(drawOther(run, peer, random)).filter(any -> random.chance(0.25));
    boolean turnsScansOn = random.chance(0.6);
    boolean staysOnline = random.chance(0.5);
    run.network.disconnectAll();
    try {
      run.network.pass(Duration.ofSeconds(3)); // The devices notice the end of earlier connections.
      run.startCrashedDevices();
      if (turnsScansOn && !peer.device.pleach().scansHosts()) {
        setScans(run, peer, true);
      }
      run.log(peer + " connects to the host" + member.map(one -> " and to " + one).orElse(""));
      member.ifPresent(one -> NetworkInspector.connect(run.network, peer.device, one.device));
      NetworkInspector.connect(run.network, peer.device, run.host());
      waitAndCheck(run, peer, member.isPresent(), random);
      if (staysOnline) {
        checkQuietConnection(run, peer, member.isPresent());
        changeWhileConnected(run, peer, member, random);
        member.ifPresent(any -> run.network.pass(COMPARISON_DELAY_MAX));
        checkQuietConnection(run, peer, member.isPresent());
      }
    } finally {
      run.resetLinks();
    }
  }

  private static void waitAndCheck(Run run, Peer peer, boolean hasMember, SeededRandom random) {
    Duration timeout = Duration.ofMillis(random.pick(List.of(150, 5_000, 60_000, 60_000)));
    String collection = DocumentLocation.draw(random).collection();
    if (random.chance(0.6) || !HostScanChecks.partialCollections(peer).contains(collection)) {
      run.log(peer + " syncs for up to " + timeout);
      SyncResult result = peer.device.pleach().sync(timeout);
      run.logResult(result.outcome() + (result.isCurrent() ? ", current" : ""));
      if (result.isCurrent() && (!hasMember || result.synced().contains(run.host().peerId()))) {
        run.scans.checkCurrent(peer, hasMember);
      }
    } else {
      run.log(peer + " awaits " + collection + " for up to " + timeout);
      Coverage coverage = peer.database().subscriptions(collection).awaitComplete(timeout);
      run.logResult(coverage.name());
      // A member may answer before the connection to the host exists.
      if (coverage.isComplete() && !hasMember) {
        run.scans.checkComplete(peer, collection, false);
      }
    }
  }

  private static void changeWhileConnected(
      Run run, Peer peer, Optional<Peer> member, SeededRandom random) {
    switch (random.nextInt(6)) {
      case 0 -> subscribe(run, peer, DocumentLocation.JOBS, random);
      case 1 -> setScans(run, peer, !peer.device.pleach().scansHosts());
      case 2 -> crashHost(run, random);
      default -> {
        Peer writer = writeAsOther(run, peer, random);
        if (!member.equals(Optional.of(writer))) {
          meetHost(run, writer);
        }
      }
    }
  }

  static void checkQuietConnection(Run run, Peer peer, boolean hasMember) {
    run.network.settle();
    for (String name : HostScanChecks.partialCollections(peer)) {
      if (!peer.database().subscriptions(name).coverage().isComplete()) {
        run.network.pass(SCAN_TIME_MAX);
      }
      Coverage coverage = peer.database().subscriptions(name).coverage();
      run.log(peer + " stays connected, and its coverage of " + name + " is " + coverage);
      if (coverage.isComplete()) {
        run.scans.checkComplete(peer, name, hasMember);
      }
      run.scans.checkFinished(peer, name, coverage, hasMember);
    }
  }
}
