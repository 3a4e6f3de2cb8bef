package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.PackageAccess.changeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.FilterTest;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests decimal arithmetic in updates, and writes beyond the end of a list. */
class DecimalAndPaddingUpdateTest {
  private final Random random = new Random(1);
  private final SimulatedReplica alice = new SimulatedReplica(1);
  private final SimulatedReplica bob = new SimulatedReplica(2);

  /** Parses JSON in which the suffix d marks a decimal. */
  private static Document json(String text) {
    return FilterTest.json(
        text.replaceAll("(-?[\\d.]+(E[-+]\\d+)?)d", "{'\\$numberDecimal':'$1'}"));
  }

  /** Parses a short form such as {@code inc f 1.5d}. */
  private static Update parse(String step) {
    return Update.parse(json(step.replaceAll(" *(\\S+) (\\S+) (\\S+)", "{'\\$$1':{'$2':$3}}")));
  }

  private static void update(SimulatedReplica replica, String steps) {
    if (replica.blocks().isEmpty()) {
      replica.write(json("{}"), (editor, now, seen) -> {});
    }
    for (String step : steps.split(";", -1)) {
      replica.write(json("{}"), changeOf(parse(step)));
    }
  }

  @ParameterizedTest
  @CsvFileSource(files = "src/test/resources/mongodb-updates.txt", delimiter = '|')
  void update_givesTheResultOfMongoDb(String before, String update, String after) {
    alice.write(json(before), (editor, now, seen) -> {});
    alice.write(json("{}"), changeOf(Update.parse(json(update))));
    assertThat(alice.document().without("_id")).isEqualTo(json(after));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "set f 1.00d | inc f 0.1d | inc f 0.2d | 1.30d",
        "set f 1 | inc f 0.1d | inc f 2 | 3.1d",
        "set f 10 | mul f 1.1d | inc f 2 | 13.0d",
        "set f 10; inc f 1 | set f 1.5d; inc f 1 | inc f 2 | 4.5d",
        "set f 10 | set f 1.5d | inc f 2 | 1.5d",
        "set g 1 | inc f 0.1d | inc f 2 | 2.1d",
        "set f [1] | inc f.0 0.1d | inc f.0 2 | [3.1d]",
        "set f 1d; inc f 0.001d | inc f 0.1d | set f 5 | 5.1d",
        "set f 1d; inc f 2 | inc f 0.1d | mul f 2 | 6.1d",
        "set f 1d; inc f 2 | inc f 0.1d | unset f 1 | 0.1d",
        "set f 1d | inc f 0.1d | set f 'closed' | 'closed'",
        "set f 10d; inc f -5 | max f 7d | max f 6d | 7d",
        "set f [10d]; inc f.0 -5 | max f.0 7d | inc f.0 1 | [8d]",
        "set f [1]; inc f.0 1; inc f.0 0.5d | set f.0 7 | inc f.0 1 | [8d]",
        "set f [1] | set f.2 5 | set f.2 5 | [1,null,5,null,5]",
      })
  void concurrentUpdates_merge(String before, String one, String other, String after) {
    update(alice, before);
    bob.receiveAll(alice.blocks(), random);
    update(alice, one);
    update(bob, other);
    alice.receiveAll(bob.blocks(), random);
    bob.receiveAll(alice.blocks(), random);
    assertThat(alice.document().get("f")).isEqualTo(json("{'f':" + after + "}").get("f"));
    assertThat(alice.replay().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set f 1; inc f 0.25d; inc f 2; mul f 2d; inc f 0.5d; unset f 1",
        "inc f 0.25d; inc f 0.25d; set f 'closed'; set f 1.5d; inc f 0.25d",
        "set f [1]; inc f.0 0.5d; inc f.2 1.5d; inc f.2 1; set f.0 3; pop f 1",
      })
  void undoAndRedo_restoreEachVersion(String steps) {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Collection accounts = database.createCollection("accounts");
      accounts.insertOne(json("{'_id':1}"));
      UndoManager undo = database.undoManager();
      List<Document> versions = new ArrayList<>(List.of(json("{'_id':1}")));
      for (String step : steps.split(";", -1)) {
        undo.beginStep();
        accounts.updateOne(Filter.all(), parse(step));
        versions.add(accounts.findById(1).orElseThrow());
      }
      for (int i = versions.size() - 2; i >= 0; i--) {
        undo.undo();
        assertEqualByValue(accounts, versions.get(i));
      }
      for (Document version : versions.subList(1, versions.size())) {
        undo.redo();
        assertEqualByValue(accounts, version);
      }
    }
  }

  private static void assertEqualByValue(Collection accounts, Document expected) {
    assertThat(accounts.findById(1).orElseThrow().toValue())
        .usingComparator(Sort.ofValues())
        .isEqualTo(expected.toValue());
  }

  @Test
  void revert_ofTheOnlyDecimalIncrement_restoresTheInteger() {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Collection accounts = database.createCollection("accounts");
      accounts.insertOne(json("{'_id':1,'f':10}"));
      database.revert(accounts.updateOne(Filter.all(), parse("inc f 0.25d")));
      assertThat(accounts.findById(1)).contains(json("{'_id':1,'f':10}"));
    }
  }

  @Test
  void inc_ofFractionalDurations_isExact() {
    alice.write(Document.of("f", Duration.ofNanos(1_500_001)), (editor, now, seen) -> {});
    alice.write(
        json("{}"),
        changeOf(Update.parse(Document.of("$inc", Document.of("f", Duration.ofNanos(2))))));
    assertThat(alice.document().get("f"))
        .isEqualTo(Document.of("f", Duration.ofNanos(1_500_003)).get("f"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"inc f 1E+6111d", "mul f 2"})
  void arithmetic_beyondTheRangeOfDecimals_throws(String step) {
    update(alice, "set f " + "9".repeat(34) + "E+6111d");
    assertThatThrownBy(() -> update(alice, step))
        .hasMessageContaining("overflows the range of decimals");
  }

  @Test
  void set_beyondThePaddingLimit_throws() {
    update(alice, "set f []");
    assertThatThrownBy(() -> update(alice, "set f.10001 1"))
        .hasMessageContaining("10001 nulls, but the limit is 10000");
    update(alice, "set f.10000 1");
    assertThat(alice.document().list("f").orElseThrow()).hasSize(10_001);
  }
}
