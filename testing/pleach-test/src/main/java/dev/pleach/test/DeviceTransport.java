package dev.pleach.test;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.Transport;
import java.util.Optional;

/** Adds broadcasts, which topics and presence need, to a simulated transport. */
final class DeviceTransport implements ForwardingTransport {
  private final Transport inner;
  private final Broadcaster broadcaster;

  DeviceTransport(Transport inner, Broadcaster broadcaster) {
    this.inner = inner;
    this.broadcaster = broadcaster;
  }

  @Override
  public Transport inner() {
    return inner;
  }

  @Override
  public Optional<Broadcaster> broadcaster() {
    return Optional.of(broadcaster);
  }
}
