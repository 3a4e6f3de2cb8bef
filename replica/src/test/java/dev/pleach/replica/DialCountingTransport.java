package dev.pleach.replica;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Wraps a transport to count its dials and to simulate a change of network. */
public final class DialCountingTransport implements ForwardingTransport {
  public int dials;
  public final List<Boolean> onlineCalls = new ArrayList<>();
  private TransportListener listener = connection -> new NoOpConnectionListener();
  private final Transport transport;

  private final boolean hidesDiscovery;

  public DialCountingTransport(Transport transport, boolean hidesDiscovery) {
    this.transport = transport;
    this.hidesDiscovery = hidesDiscovery;
  }

  @Override
  public Transport inner() {
    return transport;
  }

  @Override
  public Optional<Broadcaster> broadcaster() {
    return Optional.empty();
  }

  @Override
  public void start(TransportListener newListener) {
    listener = newListener;
    transport.start(newListener);
  }

  @Override
  public void setOnline(boolean isOnline) {
    onlineCalls.add(isOnline);
    transport.setOnline(isOnline);
  }

  public void changeNetwork() {
    listener.networkChanged();
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    dials++;
    return transport.dial(address);
  }

  @Override
  public Optional<PeerDiscovery> discovery() {
    return hidesDiscovery ? Optional.empty() : transport.discovery();
  }
}
