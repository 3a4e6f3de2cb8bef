package dev.pleach.testkit.tck;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Joins a discovery topic for one peer, records the peers that are currently found, and reports
 * violations of rules D1 and D2. All state is guarded by the lock of the contract monitor.
 */
final class Finder implements PeerDiscovery.Listener {
  private final TestPeer peer;
  private final Witness witness;
  private final Map<PeerId, PeerAddress> there = new HashMap<>();
  private final Runnable whileHearing;
  private final PeerDiscovery.Gathering gathering;
  private boolean isRunning;
  private boolean hasLeft;

  /** Joins the topic. The action runs inside every listener call. */
  Finder(TestPeer peer, Topic topic, Witness witness, Runnable whileHearing) {
    this.peer = peer;
    this.witness = witness;
    this.whileHearing = whileHearing;
    Optional<PeerDiscovery> discovery = peer.transport().discovery();
    Check.that(discovery.isPresent(), "the transport has no discovery");
    this.gathering = discovery.orElseThrow().join(topic, this);
  }

  /** Leaves the topic. Any later listener call is a violation. */
  void leave() {
    gathering.close();
    synchronized (witness) {
      hasLeft = true;
    }
  }

  void closeAgain() {
    gathering.close();
  }

  @Override
  public void found(PeerId id, PeerAddress address) {
    hear(
        "found",
        () -> {
          if (id.equals(peer.id())) {
            witness.breach("D2: The local peer is never found: " + peer + " found itself");
          }
          if (there.put(id, address) != null) {
            witness.breach(
                "D2: A peer is not found twice without being lost: " + id + " was found twice");
          }
        });
  }

  @Override
  public void lost(PeerId id) {
    hear(
        "lost",
        () -> {
          if (there.remove(id) == null) {
            witness.breach(
                "D2: A peer is found before it is lost: " + id + " was lost without being found");
          }
        });
  }

  @Override
  public void reachable(boolean isReachable, String reason) {
    hear("reachable", () -> {});
  }

  private void hear(String call, Runnable note) {
    synchronized (witness) {
      if (isRunning) {
        witness.breach(
            "D1: Calls to one listener are serial: " + call + " was called during another call");
      }
      if (hasLeft) {
        witness.breach(
            "D1: A listener is not called after close of its Gathering has returned: "
                + call
                + " was called");
      }
      isRunning = true;
      note.run();
      witness.hear();
    }
    whileHearing.run();
    synchronized (witness) {
      isRunning = false;
    }
  }

  /** Waits until the peer is found, and returns its address. */
  PeerAddress awaitFound(TestPeer other) {
    witness.await("call of found at " + peer + " for " + other, () -> sees(other));
    synchronized (witness) {
      return Optional.ofNullable(there.get(other.id())).orElseThrow();
    }
  }

  void awaitLost(TestPeer other) {
    witness.await("call of lost at " + peer + " for " + other, () -> !sees(other));
  }

  boolean sees(TestPeer other) {
    synchronized (witness) {
      return there.containsKey(other.id());
    }
  }
}
