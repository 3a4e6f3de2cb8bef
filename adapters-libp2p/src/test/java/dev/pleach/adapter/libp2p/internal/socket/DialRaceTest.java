package dev.pleach.adapter.libp2p.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget.Family;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests which addresses of a host name are tried, in which order, and which attempt wins. Uses no
 * sockets.
 */
class DialRaceTest {
  private final List<String> tried = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  private final DialRace.Connector connector =
      new DialRace.Connector() {
        @Override
        public void connect(InetSocketAddress to, DialRace race) {
          tried.add(to.getAddress().getHostAddress());
        }

        @Override
        public void schedule(long millis, Runnable task) {
          assertThat(millis).isEqualTo(250);
          timers.add(task);
        }
      };

  private DialRace race(String... ips) throws UnknownHostException {
    List<InetSocketAddress> sockets = new ArrayList<>();
    for (String ip : ips) {
      sockets.add(new InetSocketAddress(InetAddress.getByName(ip), 1));
    }
    DialRace race = new DialRace(sockets, connector, failures::add);
    race.tryNext();
    return race;
  }

  @Test
  void nextAddress_isTriedAfter250Millis_andFirstSuccessWins() throws Exception {
    DialRace race = race("127.0.0.1", "127.0.0.2", "127.0.0.3");
    assertThat(tried).containsExactly("127.0.0.1");
    timers.get(0).run();
    assertThat(tried).containsExactly("127.0.0.1", "127.0.0.2");
    assertThat(race.claim()).isTrue();
    assertThat(race.claim()).isFalse();
    timers.get(1).run();
    race.failed("late");
    assertThat(tried).hasSize(2);
    assertThat(failures).isEmpty();
  }

  @Test
  void nextAddress_isTriedImmediatelyAfterFailure_withItsOwnHeadStart() throws Exception {
    DialRace race = race("127.0.0.1", "127.0.0.2", "127.0.0.3");
    race.failed("refused 1");
    assertThat(tried).containsExactly("127.0.0.1", "127.0.0.2");
    timers.get(0).run(); // The timer of the first attempt; the second has already started.
    assertThat(tried).hasSize(2);
    race.failed("refused 2");
    race.failed("refused 3");
    assertThat(failures).containsExactly("refused 1; refused 2; refused 3");
  }

  @Test
  void resolve_alternatesFamiliesStartingWithIpv6() throws Exception {
    NameResolver resolver = name -> ips("127.0.0.1", "127.0.0.2", "127.0.0.3", "::1");
    assertThat(order(resolver, Family.ANY))
        .containsExactly("0:0:0:0:0:0:0:1", "127.0.0.1", "127.0.0.2", "127.0.0.3");
    assertThat(order(resolver, Family.IP6)).containsExactly("0:0:0:0:0:0:0:1");
    assertThat(order(resolver, Family.IP4)).containsExactly("127.0.0.1", "127.0.0.2", "127.0.0.3");
  }

  @Test
  void resolve_returnsAtMost16Addresses() throws Exception {
    String[] many = IntStream.range(1, 18).mapToObj(i -> "127.0.0." + i).toArray(String[]::new);
    assertThat(order(name -> ips(many), Family.ANY)).hasSize(16);
  }

  @Test
  void resolve_noAddressOfTheFamily_throwsWithReason() {
    assertThatThrownBy(() -> order(name -> ips("127.0.0.1"), Family.IP6))
        .hasMessage("the name node.test has no IPv6 address");
    assertThatThrownBy(() -> order(name -> ips("::1"), Family.IP4))
        .hasMessage("the name node.test has no IPv4 address");
    NameResolver failingResolver =
        name -> {
          throw new UnknownHostException(name);
        };
    assertThatThrownBy(() -> order(failingResolver, Family.ANY))
        .hasMessage("the name node.test is unknown");
  }

  private static List<String> order(NameResolver resolver, Family family)
      throws UnknownHostException {
    return resolver.resolve(new TcpTarget("node.test", family, 1, Optional.empty())).stream()
        .map(socket -> socket.getAddress().getHostAddress())
        .toList();
  }

  private static InetAddress[] ips(String... texts) throws UnknownHostException {
    InetAddress[] ips = new InetAddress[texts.length];
    for (int i = 0; i < texts.length; i++) {
      ips[i] = InetAddress.getByName(texts[i]);
    }
    return ips;
  }
}
