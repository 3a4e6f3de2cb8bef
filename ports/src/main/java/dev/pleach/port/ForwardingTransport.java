package dev.pleach.port;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Forwards every method of {@link Transport} to another transport. Implement this interface to
 * decorate a transport, and override only the methods that differ.
 */
public interface ForwardingTransport extends Transport {
  /** Returns the decorated transport, which is the same for every call. */
  Transport inner();

  @Override
  default PeerId self() {
    return inner().self();
  }

  @Override
  default void start(TransportListener listener) {
    inner().start(listener);
  }

  @Override
  default List<PeerAddress> listenAddresses() {
    return inner().listenAddresses();
  }

  @Override
  default boolean canDial(PeerAddress address) {
    return inner().canDial(address);
  }

  @Override
  default boolean canFollow(PeerAddress hint) {
    return inner().canFollow(hint);
  }

  @Override
  default CompletionStage<PeerId> dial(PeerAddress address) {
    return inner().dial(address);
  }

  @Override
  default Optional<PeerDiscovery> discovery() {
    return inner().discovery();
  }

  @Override
  default Optional<Broadcaster> broadcaster() {
    return inner().broadcaster();
  }

  @Override
  default void setOnline(boolean isOnline) {
    inner().setOnline(isOnline);
  }

  @Override
  default void setRelays(List<RelayAddress> relays) {
    inner().setRelays(relays);
  }

  @Override
  default void close() {
    inner().close();
  }
}
