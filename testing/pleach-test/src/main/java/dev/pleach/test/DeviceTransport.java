package dev.pleach.test;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Adds broadcasts, which topics and presence need, to a simulated transport. */
final class DeviceTransport implements Transport {
  private final Transport inner;
  private final Broadcaster broadcaster;

  DeviceTransport(Transport inner, Broadcaster broadcaster) {
    this.inner = inner;
    this.broadcaster = broadcaster;
  }

  @Override
  public PeerId self() {
    return inner.self();
  }

  @Override
  public void start(TransportListener listener) {
    inner.start(listener);
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    return inner.listenAddresses();
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return inner.canDial(address);
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    return inner.dial(address);
  }

  @Override
  public Optional<Broadcaster> broadcaster() {
    return Optional.of(broadcaster);
  }

  @Override
  public void close() {
    inner.close();
  }
}
