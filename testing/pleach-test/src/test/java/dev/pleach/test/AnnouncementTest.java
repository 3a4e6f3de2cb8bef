package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseAnnouncement;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Watch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests announcing a database under a peer's id. */
@Tag("long")
class AnnouncementTest {
  @Test
  void announce_laterSubscriber_opensTheCollection() {
    try (Team team = new Team(false)) {
      team.database(team.ann).announce("till");
      Pleach bob = team.network.device("bob").pleach();
      List<DatabaseAnnouncement> received = new ArrayList<>();
      bob.watchAnnouncements(team.ann.peerId(), received::add);
      team.network.settle();
      assertThat(received).hasSize(1);

      Database database = bob.join(received.get(0).invite());
      team.network.settle();

      assertThat(database.collection(received.get(0).collections().get(0)).countDocuments())
          .isOne();
    }
  }

  @Test
  void watchAnnouncements_closedMalformedOrFromAnotherPeer_reportsNothing() {
    try (Team team = new Team(false)) {
      String topic = team.ann.peerId().toString();
      Pleach bob = team.network.device("bob").pleach();
      Pleach cat = team.network.device("cat").pleach();
      List<byte[]> messages = new ArrayList<>();
      cat.topic(topic).subscribe((from, message) -> messages.add(message));
      Watch announcement = team.database(team.ann).announce();
      team.network.settle();
      announcement.close();
      team.network.settle();
      List<DatabaseAnnouncement> received = new ArrayList<>();
      bob.watchAnnouncements(team.ann.peerId(), received::add);

      cat.topic(topic).publish(messages.get(0));
      team.ann.pleach().topic(topic).publish("no announcement");
      team.network.settle();

      assertThat(received).isEmpty();
    }
  }
}
