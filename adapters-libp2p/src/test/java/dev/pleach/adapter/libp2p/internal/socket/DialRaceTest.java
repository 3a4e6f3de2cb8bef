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
  private final List<String> lost = new ArrayList<>();

  private final DialRace.Track track =
      new DialRace.Track() {
        @Override
        public void connect(InetSocketAddress to, DialRace race) {
          tried.add(to.getAddress().getHostAddress());
        }

        @Override
        public void later(long millis, Runnable task) {
          assertThat(millis).isEqualTo(250);
          timers.add(task);
        }
      };

  private DialRace race(String... ips) throws UnknownHostException {
    List<InetSocketAddress> sockets = new ArrayList<>();
    for (String ip : ips) {
      sockets.add(new InetSocketAddress(InetAddress.getByName(ip), 1));
    }
    DialRace race = new DialRace(sockets, track, lost::add);
    race.next();
    return race;
  }

  @Test
  void next_isTriedAfterAQuarterSecond_andTheFirstToAnswerWins() throws Exception {
    DialRace race = race("127.0.0.1", "127.0.0.2", "127.0.0.3");
    assertThat(tried).containsExactly("127.0.0.1");
    timers.get(0).run();
    assertThat(tried).containsExactly("127.0.0.1", "127.0.0.2");
    assertThat(race.claim()).isTrue();
    assertThat(race.claim()).isFalse();
    timers.get(1).run();
    race.failed("late");
    assertThat(tried).hasSize(2);
    assertThat(lost).isEmpty();
  }

  @Test
  void next_isTriedAtOnceAfterAFailure_andHasItsOwnHeadStart() throws Exception {
    DialRace race = race("127.0.0.1", "127.0.0.2", "127.0.0.3");
    race.failed("refused 1");
    assertThat(tried).containsExactly("127.0.0.1", "127.0.0.2");
    timers.get(0).run(); // The timer of the first attempt; the second has already started.
    assertThat(tried).hasSize(2);
    race.failed("refused 2");
    race.failed("refused 3");
    assertThat(lost).containsExactly("refused 1; refused 2; refused 3");
  }

  @Test
  void names_giveBothFamiliesInTurn_ip6First() throws Exception {
    Names names = name -> ips("127.0.0.1", "127.0.0.2", "127.0.0.3", "::1");
    assertThat(order(names, Family.ANY))
        .containsExactly("0:0:0:0:0:0:0:1", "127.0.0.1", "127.0.0.2", "127.0.0.3");
    assertThat(order(names, Family.IP6)).containsExactly("0:0:0:0:0:0:0:1");
    assertThat(order(names, Family.IP4)).containsExactly("127.0.0.1", "127.0.0.2", "127.0.0.3");
  }

  @Test
  void names_upToSixteenAddresses_areTried() throws Exception {
    String[] many = IntStream.range(1, 18).mapToObj(i -> "127.0.0." + i).toArray(String[]::new);
    assertThat(order(name -> ips(many), Family.ANY)).hasSize(16);
  }

  @Test
  void names_withoutAnAddressOfTheFamily_sayWhich() {
    assertThatThrownBy(() -> order(name -> ips("127.0.0.1"), Family.IP6))
        .hasMessage("the name node.test has no IPv6 address");
    assertThatThrownBy(() -> order(name -> ips("::1"), Family.IP4))
        .hasMessage("the name node.test has no IPv4 address");
    Names nothing =
        name -> {
          throw new UnknownHostException(name);
        };
    assertThatThrownBy(() -> order(nothing, Family.ANY))
        .hasMessage("the name node.test is unknown");
  }

  private static List<String> order(Names names, Family family) throws UnknownHostException {
    return names.socketsOf(new TcpTarget("node.test", family, 1, Optional.empty())).stream()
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
