package dev.pleach.node.internal.runtime;

import dev.pleach.node.internal.runtime.Counters.Count;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;

/**
 * Wraps a transport to count connections and transferred bytes. The engine's own counts are per
 * peer and are lost when the peer disconnects.
 */
record CountingTransport(Transport inner, Counters counters) implements ForwardingTransport {
  @Override
  public void start(TransportListener listener) {
    inner.start(new CountingTransportListener(listener, counters));
  }

  record CountingTransportListener(TransportListener inner, Counters counters)
      implements TransportListener {
    @Override
    public ConnectionListener connected(Connection connection) {
      counters.add(Count.CONNECTIONS, 1);
      return new CountingConnectionListener(
          inner.connected(new CountingConnection(connection, counters)), counters);
    }

    @Override
    public void networkChanged() {
      inner.networkChanged();
    }

    @Override
    public void addressesChanged() {
      inner.addressesChanged();
    }
  }

  record CountingConnection(Connection inner, Counters counters) implements Connection {
    @Override
    public boolean send(byte[] frame) {
      counters.add(Count.BYTES_OUT, frame.length);
      return inner.send(frame);
    }

    @Override
    public PeerId remote() {
      return inner.remote();
    }

    @Override
    public boolean isDialler() {
      return inner.isDialler();
    }

    @Override
    public Route route() {
      return inner.route();
    }

    @Override
    public boolean isLossy() {
      return inner.isLossy();
    }

    @Override
    public int frameBytesMax() {
      return inner.frameBytesMax();
    }

    @Override
    public void consumed(int frameBytes) {
      inner.consumed(frameBytes);
    }

    @Override
    public void close(String reason) {
      inner.close(reason);
    }
  }

  record CountingConnectionListener(ConnectionListener inner, Counters counters)
      implements ConnectionListener {
    @Override
    public void frame(byte[] frame) {
      counters.add(Count.BYTES_IN, frame.length);
      inner.frame(frame);
    }

    @Override
    public void writable() {
      inner.writable();
    }

    @Override
    public void closed(String reason) {
      inner.closed(reason);
    }
  }
}
