package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** Resolves host names to IP addresses. */
public interface NameResolver {
  /**
   * The maximum number of addresses that are tried for one name. The limit is needed because the
   * owner of a name controls how many addresses it has.
   */
  int ADDRESSES_MAX = 16;

  /** Returns all addresses of a name, in order of preference. May block. */
  InetAddress[] lookUp(String name) throws UnknownHostException;

  /** Returns the TXT records of a name. May block. */
  default List<String> lookUpText(String name) throws UnknownHostException {
    return TextRecords.lookUp(TextRecords.SYSTEM_SERVERS, name);
  }

  /**
   * Returns the socket addresses of a target in the order in which to try them: IPv6 first, then
   * alternating between the two families (RFC 8305, section 4).
   *
   * @throws UnknownHostException if there is no address; the message gives a short explanation
   */
  default List<InetSocketAddress> resolve(TcpTarget target) throws UnknownHostException {
    Deque<InetAddress> ip4 = new ArrayDeque<>();
    Deque<InetAddress> ip6 = new ArrayDeque<>();
    Arrays.stream(lookUpOrExplain(target.host()))
        .filter(target.family()::allows)
        .forEach(ip -> (ip.getAddress().length == 4 ? ip4 : ip6).add(ip));
    List<InetSocketAddress> ordered = new ArrayList<>();
    while (ordered.size() < ADDRESSES_MAX && !(ip4.isEmpty() && ip6.isEmpty())) {
      boolean useIp6 = ip4.isEmpty() || ordered.size() % 2 == 0 && !ip6.isEmpty();
      ordered.add(new InetSocketAddress((useIp6 ? ip6 : ip4).remove(), target.port()));
    }
    if (ordered.isEmpty()) {
      String version = target.family() == TcpTarget.Family.IP6 ? "IPv6" : "IPv4";
      throw new UnknownHostException(
          "the name " + target.host() + " has no " + version + " address");
    }
    return ordered;
  }

  private InetAddress[] lookUpOrExplain(String name) throws UnknownHostException {
    try {
      return lookUp(name);
    } catch (UnknownHostException _) {
      throw new UnknownHostException("the name " + name + " is unknown");
    }
  }
}
