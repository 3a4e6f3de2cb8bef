package dev.pleach.replica;

import dev.pleach.port.ConnectionListener;

/** A connection listener that ignores all events. */
public final class NoOpConnectionListener implements ConnectionListener {
  @Override
  public void frame(byte[] frame) {}

  @Override
  public void writable() {}

  @Override
  public void closed(String reason) {}
}
