package dev.pleach.verification.contracts;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Forwards all calls to a correct transport. Faulty transports override the method that they get
 * wrong.
 */
class ForwardingTransport implements Transport {
  private final Transport inner;
  private TransportListener listener = connection -> null;

  ForwardingTransport(Transport inner) {
    this.inner = inner;
  }

  ConnectionListener connected(Connection connection) {
    return listener.connected(connection);
  }

  @Override
  public PeerId self() {
    return inner.self();
  }

  @Override
  public void start(TransportListener transportListener) {
    listener = transportListener;
    inner.start(this::connected);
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
  public void close() {
    inner.close();
  }
}
