package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that generated ids sort in the order in which the documents were written. */
class OrderedIdsTest {
  private static void say(Collection chat, String text) {
    chat.insertOne(Document.of("_id", chat.nextId(), "text", text));
  }

  private static List<String> said(Collection chat) {
    return chat.find().stream().flatMap(one -> one.text("text").stream()).toList();
  }

  @Test
  void nextId_clockOfTheAnswerIsBehind_sortsBehindTheQuestion() {
    try (Pair pair = new Pair()) {
      pair.bob().setClockAheadBy(Duration.ofHours(-1));
      say(pair.hers(), "question");
      pair.meet();
      say(pair.his(), "answer");
      say(pair.his(), "and more");
      pair.meet();
      assertThat(said(pair.hers())).containsExactly("question", "answer", "and more");
    }
  }

  @Test
  void nextId_clockSetBackAndOtherIdsAround_keepsTheOrder() {
    try (Node node = Node.alone()) {
      Database database = node.pleach().createDatabase();
      Collection chat = database.createCollection("chat");
      Stream.of("t-0z", "t-ffffffffffffffff-ffffffffffffffff", "zebra", 7)
          .forEach(id -> chat.insertOne(Document.of("_id", id)));
      say(chat, "first");
      node.restartWithClockAheadBy(Duration.ofDays(-400));
      Collection again = node.database(database.id()).collection("chat");
      say(again, "second");
      assertThat(said(again)).containsExactly("first", "second");
      assertThat(Stream.generate(again::nextId).limit(100).toList())
          .isSorted()
          .doesNotHaveDuplicates();
    }
  }
}
