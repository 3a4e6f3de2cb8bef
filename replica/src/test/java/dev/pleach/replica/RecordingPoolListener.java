package dev.pleach.replica;

import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Records the events that a replication pool reports. */
class RecordingPoolListener implements PoolListener {
  final List<PoolPeer> changes = new ArrayList<>();
  final List<String> failures = new ArrayList<>();
  final List<PeerId> departedPeers = new ArrayList<>();
  Consumer<PeerId> onChange = other -> {};

  @Override
  public void changed(PoolPeer peer) {
    changes.add(peer);
    onChange.accept(peer.peer());
  }

  @Override
  public void gone(PeerId peer) {
    departedPeers.add(peer);
  }

  @Override
  public void failed(Optional<PeerId> peer, String reason) {
    failures.add(reason);
  }
}
