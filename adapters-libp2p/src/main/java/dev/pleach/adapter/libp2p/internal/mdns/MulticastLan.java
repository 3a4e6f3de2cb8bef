package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.ReusePort;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives IPv4 multicast (224.0.0.251, port 5353) on the networks of the listen
 * addresses. Loopback is excluded, so a node that listens only on loopback, or on no address, opens
 * no socket. The addresses are checked before each message is sent, because devices change
 * networks.
 */
final class MulticastLan implements Lan {
  private static final Logger LOG = LoggerFactory.getLogger(MulticastLan.class);
  private static final byte[] GROUP = {(byte) 224, 0, 0, (byte) 251};
  private static final int PORT = 5353;

  /**
   * The IP TTL from RFC 6762, section 11. Routers do not forward the packets, and the value proves
   * that no router did.
   */
  private static final int TTL = 255;

  private final Supplier<List<Multiaddr>> listening;
  private final Selector selector;
  private final InetSocketAddress group;
  private final Map<NetworkInterface, MembershipKey> joined = new HashMap<>();
  private Optional<DatagramChannel> channel = Optional.empty();
  private Optional<String> failureReason = Optional.empty();

  MulticastLan(Supplier<List<Multiaddr>> listening) {
    this.listening = listening;
    try {
      this.selector = Selector.open();
      this.group = new InetSocketAddress(InetAddress.getByAddress(GROUP), PORT);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on the local network", e);
    }
  }

  @Override
  public void send(byte[] message) {
    try {
      join(networks());
      failureReason =
          joined.isEmpty()
              ? Optional.of("this node does not listen on any local network")
              : Optional.empty();
      for (NetworkInterface each : List.copyOf(joined.keySet())) {
        send(message, each);
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  private void send(byte[] message, NetworkInterface network) throws IOException {
    DatagramChannel open = channel.orElseThrow();
    try {
      open.setOption(StandardSocketOptions.IP_MULTICAST_IF, network);
      open.send(ByteBuffer.wrap(message), group);
    } catch (SocketException e) {
      LOG.debug(
          "cannot send on {}: {}",
          network.getName(),
          e.getMessage()); // The interface may be going down.
    }
  }

  private void fail(IOException e) {
    String reason = "the local network cannot be used: " + e.getMessage();
    if (!failureReason.equals(Optional.of(reason))) {
      LOG.info("{}; trying again", reason);
    }
    failureReason = Optional.of(reason);
    closeChannel();
  }

  /** Returns the interfaces that support multicast and have one of the listen addresses. */
  private List<NetworkInterface> networks() throws SocketException {
    List<NetworkInterface> all = new ArrayList<>();
    for (Multiaddr address : listening.get()) {
      Optional<InetAddress> ip = address.tcpTarget().flatMap(TcpTarget::ip);
      if (ip.isPresent() && !ip.get().isLoopbackAddress()) {
        NetworkInterface network = NetworkInterface.getByInetAddress(ip.get());
        if (network != null && !all.contains(network) && isMulticastCapable(network)) {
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

  private void join(List<NetworkInterface> networks) throws IOException {
    for (NetworkInterface previous : List.copyOf(joined.keySet())) {
      if (!networks.contains(previous)) {
        Optional.ofNullable(joined.remove(previous)).ifPresent(MembershipKey::drop);
      }
    }
    if (networks.isEmpty()) {
      closeChannel();
      return;
    }
    DatagramChannel open = channel.isPresent() ? channel.get() : open();
    channel = Optional.of(open);
    for (NetworkInterface each : networks) {
      if (!joined.containsKey(each)) {
        joined.put(each, open.join(group.getAddress(), each));
      }
    }
  }

  /** Opens the multicast DNS port, which is shared with other programs on this machine. */
  private DatagramChannel open() throws IOException {
    DatagramChannel open = DatagramChannel.open(StandardProtocolFamily.INET);
    try {
      open.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      var reusePort = ReusePort.option().filter(open.supportedOptions()::contains);
      if (reusePort.isPresent()) {
        open.setOption(reusePort.get(), true); // Required on macOS.
      }
      open.setOption(StandardSocketOptions.IP_MULTICAST_TTL, TTL);
      open.bind(new InetSocketAddress(PORT));
      open.configureBlocking(false);
      open.register(selector, SelectionKey.OP_READ);
      return open;
    } catch (IOException e) {
      open.close();
      throw e;
    }
  }

  @Override
  public Optional<byte[]> receive(long millis) {
    try {
      selector.select(millis);
      selector.selectedKeys().clear();
      ByteBuffer in = ByteBuffer.allocate(DnsMessage.BYTES_MAX);
      boolean isFromLocalNetwork =
          channel.isPresent()
              && channel.get().receive(in) instanceof InetSocketAddress from
              && contains(from.getAddress());
      return isFromLocalNetwork
          ? Optional.of(Arrays.copyOf(in.array(), in.position()))
          : Optional.empty();
    } catch (IOException e) {
      fail(e);
      return Optional.empty();
    }
  }

  @Override
  public void wake() {
    selector.wakeup();
  }

  @Override
  public boolean contains(InetAddress ip) {
    return joined.keySet().stream()
        .flatMap(network -> network.getInterfaceAddresses().stream())
        .anyMatch(
            ours ->
                IpAddresses.haveSamePrefix(ours.getAddress(), ip, ours.getNetworkPrefixLength()));
  }

  @Override
  public Optional<String> failureReason() {
    return failureReason;
  }

  boolean isOpen() {
    return channel.isPresent();
  }

  private void closeChannel() {
    joined.clear();
    channel.ifPresent(MulticastLan::closeQuietly);
    channel = Optional.empty();
  }

  private static void closeQuietly(AutoCloseable open) {
    try {
      open.close();
    } catch (Exception e) {
      LOG.debug("closing the local network failed: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    closeChannel();
    closeQuietly(selector);
  }
}
