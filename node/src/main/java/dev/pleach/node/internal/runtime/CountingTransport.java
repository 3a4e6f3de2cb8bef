package dev.pleach.node.internal.runtime;

import dev.pleach.node.internal.runtime.Counters.Count;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import dev.pleach.port.Route;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Wraps a transport to count connections and transferred bytes. The engine's own counts are per
 * peer and are lost when the peer disconnects.
 */
record CountingTransport(Transport inner, Counters counters) implements Transport {
  @Override
  public void start(TransportListener listener) {
    inner.start(new CountingTransportListener(listener, counters));
  }

  @Override
  public PeerId self() {
    return inner.self();
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    return inner.listenAddresses();
  }

  @Override
  public void setOnline(boolean isOnline) {
    inner.setOnline(isOnline);
  }

  @Override
  public void setRelays(List<RelayAddress> relays) {
    inner.setRelays(relays);
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return inner.canDial(address);
  }

  @Override
  public boolean canFollow(PeerAddress hint) {
    return inner.canFollow(hint);
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    return inner.dial(address);
  }

  @Override
  public Optional<PeerDiscovery> discovery() {
    return inner.discovery();
  }

  @Override
  public Optional<Broadcaster> broadcaster() {
    return inner.broadcaster();
  }

  @Override
  public void close() {
    inner.close();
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
