package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.LocalInterfaces;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives IPv4 and IPv6 multicast on the networks of the listen addresses. Loopback is
 * excluded, so a node that listens only on loopback, or on no address, opens no socket. The
 * addresses are checked before each message is sent, because devices change networks.
 */
final class MulticastLan implements Lan {
  private static final Logger LOG = LoggerFactory.getLogger(MulticastLan.class);

  private final Supplier<List<Multiaddr>> listening;
  private final Selector selector;
  private final List<MulticastGroup> groups;
  private Optional<String> failureReason = Optional.empty();

  MulticastLan(Supplier<List<Multiaddr>> listening) {
    this.listening = listening;
    try {
      this.selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on the local network", e);
    }
    this.groups =
        List.of(
            new MulticastGroup(StandardProtocolFamily.INET, selector),
            new MulticastGroup(StandardProtocolFamily.INET6, selector));
  }

  @Override
  public void send(byte[] message) {
    Optional<Exception> failure = Optional.empty();
    for (MulticastGroup group : groups) {
      try {
        group.join(networks(group));
        group.send(message);
      } catch (IOException | RuntimeException e) {
        // A missing IP version and some failures of Android's interfaces are unchecked.
        group.close();
        failure = Optional.of(e);
      }
    }
    if (isOpen()) {
      failureReason = Optional.empty();
    } else if (failure.isPresent()) {
      fail(failure.get());
    } else {
      failureReason = Optional.of("this node does not listen on any local network");
    }
  }

  private void fail(Exception e) {
    String reason = "the local network cannot be used: " + e.getMessage();
    if (!failureReason.equals(Optional.of(reason))) {
      LOG.info("{}; trying again", reason);
    }
    failureReason = Optional.of(reason);
    groups.forEach(MulticastGroup::close);
  }

  /** Returns the interfaces that support multicast and have one of the listen addresses. */
  private List<NetworkInterface> networks(MulticastGroup group) throws SocketException {
    List<NetworkInterface> all = new ArrayList<>();
    for (Multiaddr address : listening.get()) {
      Optional<InetAddress> ip = address.tcpTarget().flatMap(TcpTarget::ip);
      if (ip.isPresent() && !ip.get().isLoopbackAddress()) {
        NetworkInterface network = NetworkInterface.getByInetAddress(ip.get());
        if (network != null
            && !all.contains(network)
            && isMulticastCapable(network)
            && group.announces(ip.get(), network)) {
          all.add(network);
        }
      }
    }
    return all;
  }

  private static boolean isMulticastCapable(NetworkInterface network) throws SocketException {
    return network.isUp()
        && network.supportsMulticast()
        && !network.isLoopback()
        && !network.isPointToPoint();
  }

  @Override
  public Optional<byte[]> receive(long millis) {
    try {
      selector.select(millis);
      selector.selectedKeys().clear();
      for (MulticastGroup group : groups) {
        ByteBuffer in = ByteBuffer.allocate(DnsMessage.BYTES_MAX);
        if (group.receive(in).filter(this::contains).isPresent()) {
          return Optional.of(Arrays.copyOf(in.array(), in.position()));
        }
      }
    } catch (IOException e) {
      fail(e);
    }
    return Optional.empty();
  }

  @Override
  public void wake() {
    selector.wakeup();
  }

  @Override
  public boolean contains(InetAddress ip) {
    return groups.stream()
        .flatMap(group -> group.networks().stream())
        .flatMap(network -> LocalInterfaces.subnetsOf(network).stream())
        .anyMatch(
            ours ->
                IpAddresses.haveSamePrefix(ours.getAddress(), ip, ours.getNetworkPrefixLength()));
  }

  @Override
  public Optional<String> failureReason() {
    return failureReason;
  }

  boolean isOpen() {
    return groups.stream().anyMatch(MulticastGroup::isOpen);
  }

  @Override
  public void close() {
    groups.forEach(MulticastGroup::close);
    MulticastGroup.closeQuietly(selector);
  }
}
