package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests gossip through one hub that many peers have dialled and that is their only neighbour. */
class HubTest {
  private static final int MANY = Router.FEW_MAX + 10;

  private final Village village = new Village(MANY + 1, 1);
  private final Village.Villager hub = village.all.get(0);
  private final Village.Villager last = village.all.get(MANY);

  private void allDialTheHub() {
    for (int i = 1; i <= MANY; i++) {
      village.link(i, 0);
    }
  }

  private void allListenToHints() {
    village.all.forEach(villager -> villager.router.subscribeToHints(Village.TOPIC));
    allDialTheHub();
  }

  private void say(int count) {
    for (int i = 0; i < count; i++) {
      village.all.get(1).publish("here " + i);
    }
    village.run();
  }

  @Test
  void topicOfHints_isNamedToThoseWhoListenThere_andOtherTopicsToAll() {
    hub.router.subscribeToHints("before");
    hub.router.subscribe("news");
    allDialTheHub();
    hub.router.subscribeToHints("after");
    village.run();
    assertThat(last.faces.get(hub).topics()).containsExactly("news");

    last.router.subscribeToHints("before");
    last.router.subscribeToHints("later");
    village.run();
    hub.router.subscribeToHints("later");
    village.run();
    assertThat(last.faces.get(hub).topics()).containsExactly("news", "before", "later");

    hub.router.unsubscribe("before");
    village.run();
    assertThat(last.faces.get(hub).topics()).containsExactly("news", "later");
  }

  @Test
  void whomTheHubDials_isToldOfAllTopics() {
    hub.router.subscribeToHints("before");
    for (int i = 1; i < MANY; i++) {
      village.link(i, 0);
    }
    village.link(0, MANY);

    assertThat(last.faces.get(hub).topics()).containsExactly("before");
  }

  @Test
  void hints_reachEachNeighbourAtABoundedRate() {
    allListenToHints();

    say(Neighbour.HINTS_AT_ONCE_MAX + 2);
    village.beat(Neighbour.HINT_BEATS);
    assertThat(last.heard).hasSize(Neighbour.HINTS_AT_ONCE_MAX);

    say(2);
    assertThat(last.heard).hasSize(Neighbour.HINTS_AT_ONCE_MAX + 1);
    assertThat(hub.heard).hasSize(Neighbour.HINTS_AT_ONCE_MAX + 4);
  }

  @Test
  void hints_reachAllOfFewNeighbours() {
    village.all.forEach(villager -> villager.router.subscribeToHints(Village.TOPIC));
    village.link(1, 0).link(MANY, 0);

    say(Neighbour.HINTS_AT_ONCE_MAX + 2);

    assertThat(last.heard).hasSize(Neighbour.HINTS_AT_ONCE_MAX + 2);
  }

  @Test
  void otherMessages_reachAll() {
    village.listening();
    allDialTheHub();

    say(Neighbour.HINTS_AT_ONCE_MAX + 2);

    assertThat(last.heard).hasSize(Neighbour.HINTS_AT_ONCE_MAX + 2);
  }
}
