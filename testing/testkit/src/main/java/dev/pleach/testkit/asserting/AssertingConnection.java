package dev.pleach.testkit.asserting;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;

/**
 * Wraps a connection and checks that its callers follow the rules that {@link AssertingTransport}
 * lists.
 */
final class AssertingConnection implements Connection {
  private final AssertingTransport transport;
  private final Connection connection;
  private boolean isOpen = true;
  private boolean isBlocked;
  private int framesWhileBlocked;
  private long unconsumedBytes;

  AssertingConnection(AssertingTransport transport, Connection connection) {
    this.transport = transport;
    this.connection = connection;
  }

  @Override
  public PeerId remote() {
    return connection.remote();
  }

  @Override
  public boolean isDialler() {
    return connection.isDialler();
  }

  @Override
  public Route route() {
    return connection.route();
  }

  @Override
  public boolean isLossy() {
    return connection.isLossy();
  }

  @Override
  public int frameBytesMax() {
    return connection.frameBytesMax();
  }

  @Override
  public boolean send(byte[] frame) {
    if (frame.length == 0 || frame.length > frameBytesMax()) {
      throw transport.recordViolation(
          "a frame of " + frame.length + " bytes is sent to " + remote());
    }
    synchronized (this) {
      if (isOpen && isBlocked && ++framesWhileBlocked > AssertingTransport.CONTROL_FRAMES_MAX) {
        throw transport.recordViolation(
            "too many frames are sent to " + remote() + " while the connection is blocked");
      }
      boolean isWritable = connection.send(frame);
      if (!isWritable) {
        isBlocked = true;
      }
      return isWritable;
    }
  }

  @Override
  public void consumed(int frameBytes) {
    synchronized (this) {
      if (isOpen && (frameBytes < 0 || frameBytes > unconsumedBytes)) {
        throw transport.recordViolation(
            "consumed " + frameBytes + " of " + unconsumedBytes + " bytes from " + remote());
      }
      unconsumedBytes -= frameBytes;
    }
    connection.consumed(frameBytes);
  }

  @Override
  public void close(String reason) {
    connection.close(reason);
  }

  /** Wraps a listener for use with the underlying connection. */
  ConnectionListener wrapListener(ConnectionListener listener) {
    return new ConnectionListener() {
      @Override
      public void frame(byte[] frame) {
        synchronized (AssertingConnection.this) {
          unconsumedBytes += frame.length;
        }
        listener.frame(frame);
      }

      @Override
      public void writable() {
        synchronized (AssertingConnection.this) {
          isBlocked = false;
          framesWhileBlocked = 0;
        }
        listener.writable();
      }

      @Override
      public void closed(String reason) {
        synchronized (AssertingConnection.this) {
          isOpen = false;
        }
        listener.closed(reason);
      }
    };
  }
}
