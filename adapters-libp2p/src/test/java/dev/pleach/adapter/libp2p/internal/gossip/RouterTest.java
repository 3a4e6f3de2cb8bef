package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.internal.gossip.Village.Heard;
import dev.pleach.adapter.libp2p.internal.gossip.Village.Villager;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** Tests how messages propagate through a network of gossip routers. */
class RouterTest {
  /** Holds for any topology, as long as the network is connected. */
  @Property(tries = 30)
  void everybodyListens_othersHearOnce(
      @ForAll long seed, @ForAll @IntRange(min = 2, max = 20) int size) {
    Village village = joined(size, seed).listening();
    for (int i = 0; i < size; i++) {
      village.link(village.chance.nextInt(size), village.chance.nextInt(size));
    }
    village.run();
    Villager author = village.all.get(village.chance.nextInt(size));
    for (String text : List.of("one", "two")) {
      author.publish(text);
      village.run();
    }
    village.beat(6);
    for (Villager villager : village.all) {
      assertThat(villager.texts())
          .isEqualTo(villager == author ? List.of() : List.of("one", "two"));
      assertThat(villager.heard).allMatch(heard -> heard.from().equals(author.id()));
    }
  }

  /** Creates a connected network by linking each node to a random earlier node. */
  private static Village joined(int size, long seed) {
    Village village = new Village(size, seed);
    for (int i = 1; i < size; i++) {
      village.link(i, village.chance.nextInt(i));
    }
    return village;
  }

  @Test
  void twentyKnowOneBootstrap_allHearWithinThreeHops_alsoWhenItHasGone() {
    Village village = new Village(20, 1).listening();
    for (int i = 1; i < 20; i++) {
      village.link(0, i);
    }
    village.all.forEach(villager -> villager.publish("here is " + villager.id()));
    village.run();
    for (Villager villager : village.all) {
      assertThat(villager.heard).hasSize(19).allMatch(heard -> heard.hops() <= 2);
      Set<Integer> chosen = new HashSet<>();
      while (chosen.size() < 4) { // Each node dials a few of the discovered peers.
        chosen.add(1 + village.chance.nextInt(19));
      }
      chosen.forEach(found -> village.link(village.all.indexOf(villager), found));
    }
    List.copyOf(village.all.get(0).faces.keySet())
        .forEach(other -> village.part(village.all.get(0), other));
    village.beat(2);
    village.all.get(7).publish("news");
    village.run();
    for (int i = 1; i < 20; i++) {
      List<Heard> heard = village.all.get(i).heard;
      if (i != 7) {
        assertThat(heard).filteredOn(h -> h.text().equals("news")).hasSize(1);
        assertThat(heard.get(heard.size() - 1).hops()).isLessThanOrEqualTo(3);
      }
    }
  }

  /**
   * The first node is a relay. The other nodes are connected only to the relay and share one topic.
   */
  @Test
  void relayThatDoesNotListen_passesMessagesOn_whileTwoDo() {
    Village village = new Village(20, 1);
    for (int i = 1; i < 20; i++) {
      village.link(0, i);
      village.all.get(i).router.subscribe(Village.TOPIC);
      village.run();
    }
    Villager relay = village.all.get(0);
    village.all.get(1).publish("hello");
    village.run();
    for (int i = 2; i < 20; i++) {
      assertThat(village.all.get(i).heard).hasSize(1).allMatch(heard -> heard.hops() == 2);
    }
    for (int i = 1; i < 19; i++) {
      assertThat(relay.router.mesh(Village.TOPIC)).isNotEmpty();
      village.all.get(i).router.unsubscribe(Village.TOPIC);
      village.run();
    }
    assertThat(relay.router.mesh(Village.TOPIC)).isEmpty();
    assertThat(village.all.get(19).router.mesh(Village.TOPIC)).isEmpty();
  }

  @Test
  void tenInALine_eachLinkCarriesAMessageOnce() {
    Village village = new Village(10, 1).listening();
    for (int i = 1; i < 10; i++) {
      village.link(i - 1, i);
    }
    village.beat(2);
    for (int i = 0; i < 100; i++) {
      village.all.get(i % 10).publish("message " + i);
      village.run();
      village.beat(1);
    }
    assertThat(village.all).allMatch(villager -> villager.heard.size() == 90);
    assertThat(village.messagesSent).isEqualTo(900);
  }

  /** Each link loses three out of ten messages, offers and requests. */
  @Property(tries = 5)
  void thirdIsLost_nearlyAllArrive(@ForAll long seed) {
    Village village = joined(20, seed).listening();
    for (int i = 0; i < 40; i++) {
      village.link(village.chance.nextInt(20), village.chance.nextInt(20));
    }
    village.beat(2);
    village.loss = 0.3;
    long atOnce = 0;
    for (int i = 0; i < 100; i++) {
      long before = heard(village);
      village.all.get(i % 20).publish("message " + i);
      village.run();
      atOnce += heard(village) - before;
      village.beat(4);
    }
    assertThat(heard(village)).isGreaterThan(1_900 * 95 / 100).isLessThanOrEqualTo(1_900);
    assertThat(atOnce)
        .describedAs("messages that arrived without a request")
        .isLessThan(heard(village));
  }

  private static long heard(Village village) {
    return village.all.stream().mapToLong(villager -> villager.heard.size()).sum();
  }
}
