package dev.pleach.verification.contracts;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;

/**
 * Forwards all calls to a correct transport, and passes its connections through {@link #connected}.
 * Faulty transports override the method that they get wrong.
 */
class InterceptingTransport implements ForwardingTransport {
  private final Transport inner;
  private TransportListener listener = connection -> null;

  InterceptingTransport(Transport inner) {
    this.inner = inner;
  }

  ConnectionListener connected(Connection connection) {
    return listener.connected(connection);
  }

  @Override
  public Transport inner() {
    return inner;
  }

  @Override
  public void start(TransportListener transportListener) {
    listener = transportListener;
    inner.start(this::connected);
  }
}
