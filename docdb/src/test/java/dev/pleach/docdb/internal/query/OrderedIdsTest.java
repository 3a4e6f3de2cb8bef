package dev.pleach.docdb.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that generated ids sort in the order in which the documents were written. */
class OrderedIdsTest {
  private static void postMessage(Collection chat, String text) {
    chat.insertOne(Document.of("_id", chat.nextId(), "text", text));
  }

  private static List<String> messageTexts(Collection chat) {
    return chat.find().stream().flatMap(one -> one.text("text").stream()).toList();
  }

  @Test
  void nextId_clockIsBehindPeer_sortsAfterReceivedIds() {
    try (NodePair pair = new NodePair()) {
      pair.bob().setClockAheadBy(Duration.ofHours(-1));
      postMessage(pair.aliceCollection(), "question");
      pair.sync();
      postMessage(pair.bobCollection(), "answer");
      postMessage(pair.bobCollection(), "and more");
      pair.sync();
      assertThat(messageTexts(pair.aliceCollection()))
          .containsExactly("question", "answer", "and more");
    }
  }

  @Test
  void nextId_clockSetBackAndUnrelatedIdsPresent_preservesOrder() {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Collection chat = database.createCollection("chat");
      Stream.of("t-0z", "t-ffffffffffffffff-ffffffffffffffff", "zebra", 7)
          .forEach(id -> chat.insertOne(Document.of("_id", id)));
      postMessage(chat, "first");
      node.restartWithClockAheadBy(Duration.ofDays(-400));
      Collection reopened = node.database(database.id()).collection("chat");
      postMessage(reopened, "second");
      assertThat(messageTexts(reopened)).containsExactly("first", "second");
      assertThat(Stream.generate(reopened::nextId).limit(100).toList())
          .isSorted()
          .doesNotHaveDuplicates();
    }
  }
}
