package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Sort;
import dev.pleach.replica.CollectionRules;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that {@code nextId} keeps the order of writing if ids have the prefix of a creator. */
class OrderedIdsWithCreatorTest {
  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");
  private final Database shared = ann.pleach().privateDatabase("chat");

  @BeforeEach
  void createChat() {
    shared.createCollection("chat");
    shared.setRules("chat", CollectionRules.NONE.withCreatorOnly());
  }

  @AfterEach
  void close() {
    network.close();
  }

  private Database database(TestDevice device) {
    return device.pleach().database(shared.id());
  }

  private TestDevice join(String name, Duration clockOffset) {
    TestDevice device = network.device(name);
    device.setClockOffset(clockOffset);
    device.pleach().join(shared.members().invite(InviteTerms.of(Role.WRITE).withName(name)));
    network.settle();
    return device;
  }

  private void post(TestDevice device, String text) {
    Database database = database(device);
    Collection chat = database.collection("chat");
    String member = database.members().self().orElseThrow().id();
    String order = chat.nextId();
    chat.insertOne(Document.of("_id", member + ":" + order, "order", order, "text", text));
    network.settle();
  }

  private List<String> texts() {
    return database(ann).collection("chat").find().sort(Sort.ascending("order")).stream()
        .flatMap(message -> message.text("text").stream())
        .toList();
  }

  @Test
  void nextId_clockIsBehindOtherCreator_sortsAfterReceivedIds() {
    TestDevice bob = join("bob", Duration.ofHours(-1));

    post(ann, "question");
    post(bob, "answer");
    network.pass(Duration.ofMinutes(1));
    post(ann, "second question");
    post(bob, "second answer");

    assertThat(texts()).containsExactly("question", "answer", "second question", "second answer");
  }

  @Test
  void nextId_afterRestartWithOtherIdsAndRemovedCreator_sortsAfterStoredIds() {
    TestDevice bob = join("bob", Duration.ofHours(1));
    TestDevice carol = join("carol", Duration.ofHours(2));
    Collection chat = shared.collection("chat");
    String first = chat.nextId();
    chat.insertOne(Document.of("_id", first, "order", first, "text", "without prefix"));
    post(bob, "bob");
    post(carol, "carol");
    String prefix = database(carol).members().self().orElseThrow().id() + ":";
    for (String id :
        List.of(
            "0",
            "f",
            prefix + "t-0z",
            prefix + "z",
            prefix + "t-" + "f".repeat(16) + "-" + "f".repeat(16))) {
      chat.insertOne(Document.of("_id", id));
    }
    shared.members().revoke("carol");
    ann.restart();

    post(ann, "ann");

    assertThat(texts()).containsExactly("without prefix", "bob", "carol", "ann");
  }
}
