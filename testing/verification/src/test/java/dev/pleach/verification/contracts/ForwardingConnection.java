package dev.pleach.verification.contracts;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;

/**
 * Forwards all calls of a connection and its listener unchanged. Faulty connections override the
 * methods that they get wrong.
 */
class ForwardingConnection implements Connection, ConnectionListener {
  final Connection inner;
  ConnectionListener listener = this;

  ForwardingConnection(Connection inner) {
    this.inner = inner;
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
  public int frameBytesMax() {
    return inner.frameBytesMax();
  }

  @Override
  public boolean send(byte[] frame) {
    return inner.send(frame);
  }

  @Override
  public void consumed(int frameBytes) {
    inner.consumed(frameBytes);
  }

  @Override
  public void close(String reason) {
    inner.close(reason);
  }

  @Override
  public void frame(byte[] frame) {
    listener.frame(frame);
  }

  @Override
  public void writable() {
    listener.writable();
  }

  @Override
  public void closed(String reason) {
    listener.closed(reason);
  }
}
