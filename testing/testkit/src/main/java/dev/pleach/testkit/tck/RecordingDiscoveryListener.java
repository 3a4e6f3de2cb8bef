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
final class RecordingDiscoveryListener implements PeerDiscovery.Listener {
  private final TestPeer peer;
  private final ContractMonitor monitor;
  private final Map<PeerId, PeerAddress> foundPeers = new HashMap<>();
  private final Runnable callAction;
  private final PeerDiscovery.Gathering membership;
  private boolean isRunning;
  private boolean hasLeft;

  /** Joins the topic. The action runs inside every listener call. */
  RecordingDiscoveryListener(
      TestPeer peer, Topic topic, ContractMonitor monitor, Runnable callAction) {
    this.peer = peer;
    this.monitor = monitor;
    this.callAction = callAction;
    Optional<PeerDiscovery> discovery = peer.transport().discovery();
    ContractAssertions.assertTrue(discovery.isPresent(), "the transport has no discovery");
    this.membership = discovery.orElseThrow().join(topic, this);
  }

  /** Leaves the topic. Any later listener call is a violation. */
  void leave() {
    membership.close();
    synchronized (monitor) {
      hasLeft = true;
    }
  }

  void closeAgain() {
    membership.close();
  }

  @Override
  public void found(PeerId id, PeerAddress address) {
    recordCall(
        "found",
        () -> {
          if (id.equals(peer.id())) {
            monitor.recordViolation("D2: The local peer is never found: " + peer + " found itself");
          }
          if (foundPeers.put(id, address) != null) {
            monitor.recordViolation(
                "D2: A peer is not found twice without being lost: " + id + " was found twice");
          }
        });
  }

  @Override
  public void lost(PeerId id) {
    recordCall(
        "lost",
        () -> {
          if (foundPeers.remove(id) == null) {
            monitor.recordViolation(
                "D2: A peer is found before it is lost: " + id + " was lost without being found");
          }
        });
  }

  @Override
  public void reachable(boolean isReachable, String reason) {
    recordCall("reachable", () -> {});
  }

  private void recordCall(String call, Runnable update) {
    synchronized (monitor) {
      if (isRunning) {
        monitor.recordViolation(
            "D1: Calls to one listener are serial: " + call + " was called during another call");
      }
      if (hasLeft) {
        monitor.recordViolation(
            "D1: A listener is not called after close of its Gathering has returned: "
                + call
                + " was called");
      }
      isRunning = true;
      update.run();
      monitor.recordEvent();
    }
    callAction.run();
    synchronized (monitor) {
      isRunning = false;
    }
  }

  /** Waits until the peer is found, and returns its address. */
  PeerAddress awaitFound(TestPeer other) {
    monitor.await("call of found at " + peer + " for " + other, () -> hasFound(other));
    synchronized (monitor) {
      return Optional.ofNullable(foundPeers.get(other.id())).orElseThrow();
    }
  }

  void awaitLost(TestPeer other) {
    monitor.await("call of lost at " + peer + " for " + other, () -> !hasFound(other));
  }

  boolean hasFound(TestPeer other) {
    synchronized (monitor) {
      return foundPeers.containsKey(other.id());
    }
  }
}
