package dev.pleach.transport;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Starts a transport, and records the events of all its connections. */
final class RecordingPeer implements TransportListener, ConnectionListener {
  final Transport transport;
  final List<Connection> connections = new CopyOnWriteArrayList<>();
  final List<byte[]> frames = new CopyOnWriteArrayList<>();
  final List<String> closeReasons = new CopyOnWriteArrayList<>();
  boolean isConsuming = true;
  int writableCount;
  int networkChanges;

  RecordingPeer(Transport transport) {
    this.transport = transport;
    transport.start(this);
  }

  CompletableFuture<PeerId> dial(RecordingPeer other) {
    return transport.dial(other.transport.listenAddresses().get(0)).toCompletableFuture();
  }

  Connection connection() {
    return connections.get(connections.size() - 1);
  }

  @Override
  public ConnectionListener connected(Connection connection) {
    connections.add(connection);
    return this;
  }

  @Override
  public void networkChanged() {
    networkChanges++;
  }

  @Override
  public void frame(byte[] frame) {
    frames.add(frame);
    if (isConsuming) {
      connection().consumed(frame.length);
    }
  }

  @Override
  public void writable() {
    writableCount++;
  }

  @Override
  public void closed(String reason) {
    closeReasons.add(reason);
  }
}
