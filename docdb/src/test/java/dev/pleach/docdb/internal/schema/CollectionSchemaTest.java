package dev.pleach.docdb.internal.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Misfit;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WriteModel;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a collection validates writes against its schema and reports schema violations. */
class CollectionSchemaTest {
  private static final Document PERSON =
      Document.parse(
          """
          {
            "type": "object",
            "required": ["name"],
            "properties": {
              "name": {"type": "string", "minLength": 1},
              "age": {"type": "integer", "minimum": 0},
              "born": {"type": "string", "format": "date"}
            },
            "additionalProperties": false
          }
          """);

  private static Document anna() {
    return Document.of("_id", "anna", "name", "Anna", "age", 31);
  }

  private static void assertRejected(Runnable write, String message) {
    assertThatThrownBy(write::run)
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void setSchema_documentationExample_rejectsTheInsert() {
    try (Node node = Node.isolated()) {
      Collection people = ApiBridge.createDatabase(node.pleach()).createCollection("people");
      assertRejected(() -> insertAfterSetSchema(people), "'age': expected at least 0, got -3");
    }
  }

  private static void insertAfterSetSchema(Collection people) {
    people.setSchema(
        Document.parse(
            """
            {
              "required": ["name"],
              "properties": {
                "name": {"type": "string", "minLength": 1},
                "age": {"type": "integer", "minimum": 0}
              },
              "additionalProperties": false
            }
            """));
    people.insertOne(
        Document.of("name", "Anna", "age", -3)); // throws: 'age': expected at least 0, got -3
  }

  @Test
  void write_violatingTheSchema_isRejectedEntirely() {
    try (Node node = Node.isolated()) {
      Collection people = ApiBridge.createDatabase(node.pleach()).createCollection("people");
      people.setSchema(PERSON);
      assertThat(people.schema()).isEqualTo(PERSON);
      people.insertOne(anna());
      assertRejected(
          () -> people.insertOne(Document.of("_id", "bob", "age", -1)),
          "document \"bob\" would violate the schema of collection 'people': 'name': expected a"
              + " value, got nothing; 'age': expected at least 0, got -1");
      assertRejected(
          () -> people.insertMany(List.of(Document.of("name", "C"), Document.of("nam", "D"))),
          "'nam'");
      Filter isAnna = Filter.eq("_id", "anna");
      assertRejected(() -> people.updateOne(isAnna, Update.inc("age", -40)), "got -9");
      assertRejected(() -> people.updateMany(Filter.all(), Update.unset("name")), "'name'");
      assertRejected(() -> people.replaceOne(isAnna, Document.of("age", 1)), "'name'");
      assertRejected(() -> people.findOneAndUpdate(isAnna, Update.set("email", "a@b")), "'email'");
      assertRejected(
          () ->
              people.updateOne(
                  Filter.eq("_id", "eve"), Update.set("age", 1), UpdateOptions.upsert()),
          "'name'");
      assertThat(people.find().toList()).containsExactly(anna());
      assertThat(people.updateOne(isAnna, Update.inc("age", 1)).modifiedCount()).isEqualTo(1);
      assertThat(people.deleteOne(isAnna).deletedCount()).isEqualTo(1);
    }
  }

  @Test
  void insertMany_spanningSeveralCommits_isValidatedBeforeTheFirstCommit() {
    try (Node node = Node.isolated()) {
      Collection people = ApiBridge.createDatabase(node.pleach()).createCollection("people");
      people.setSchema(PERSON);
      List<Document> many =
          new ArrayList<>(Collections.nCopies(300, Document.of("name", "x".repeat(250_000))));
      many.add(Document.of("age", 1));
      assertRejected(() -> people.insertMany(many), "'name': expected a value, got nothing");
      assertThat(people.countDocuments()).isZero();
    }
  }

  @Test
  void bulkWrite_schemaViolation_reportsTheViolation() {
    try (Node node = Node.isolated()) {
      Collection people = ApiBridge.createDatabase(node.pleach()).createCollection("people");
      people.setSchema(PERSON);
      assertThatThrownBy(
              () ->
                  people.bulkWrite(
                      List.of(
                          WriteModel.insertOne(anna()),
                          WriteModel.insertOne(Document.of("age", 1)))))
          .isInstanceOf(BulkWriteException.class)
          .hasMessageContaining("'name'");
      assertThat(people.countDocuments()).isEqualTo(1);
    }
  }

  @Test
  void setSchema_existingViolations_areListedAndOtherFieldsStayEditable() {
    try (Node node = Node.isolated()) {
      Collection people = ApiBridge.createDatabase(node.pleach()).createCollection("people");
      Document old =
          Document.of("_id", "old", "name", "O", "notes", List.of("a", "b")).with("age", -1);
      people.insertMany(List.of(anna(), old));
      assertThat(people.schemaViolations()).isEmpty();
      people.setSchema(PERSON);
      assertThat(people.schemaViolations())
          .containsExactly(
              new Misfit(
                  Value.of("old"),
                  "'age': expected at least 0, got -1; 'notes': expected nothing, got [\"a\",\"b\"]"));
      Filter isOld = Filter.eq("_id", "old");
      people.updateOne(isOld, Update.set("name", "P"));
      assertRejected(() -> people.updateOne(isOld, Update.set("age", -2)), "got -2");
      people.updateOne(isOld, Update.combine(Update.unset("notes"), Update.set("age", 2)));
      assertThat(people.schemaViolations()).isEmpty();
    }
  }

  @Test
  void setSchema_calledAgain_replacesThePreviousSchema() {
    try (Node node = Node.isolated()) {
      Collection people = ApiBridge.createDatabase(node.pleach()).createCollection("people");
      people.insertOne(anna());
      people.setSchema(Document.parse("{\"required\": [\"email\"]}"));
      assertThat(people.schemaViolations()).hasSize(1);
      people.setSchema(Document.parse("{\"required\": [\"phone\"]}"));
      assertThat(people.schemaViolations())
          .extracting(Misfit::reason)
          .first()
          .asString()
          .contains("phone");
      assertThatThrownBy(() -> people.setSchema(Document.of("typ", "object")))
          .isInstanceOf(InvalidQueryException.class);
      assertRejected(() -> people.insertOne(Document.of("a", 1)), "phone");
      people.setSchema(Document.EMPTY);
      assertThat(people.schemaViolations()).isEmpty();
      assertThat(people.schema()).isEqualTo(Document.EMPTY);
      assertThatCode(() -> people.insertOne(Document.of("a", 1))).doesNotThrowAnyException();
    }
  }

  @Test
  void schema_survivesARestartAndIsRemovedWithItsCollection() {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Collection people = database.createCollection("people");
      people.insertOne(Document.of("_id", 1));
      people.setSchema(PERSON);
      node.restart();
      database = node.database(database.id());
      people = database.collection("people");
      assertThat(people.schema()).isEqualTo(PERSON);
      assertThat(people.schemaViolations()).extracting(Misfit::id).containsExactly(Value.of(1L));
      Collection reopened = people;
      assertRejected(() -> reopened.insertOne(Document.of("a", 1)), "'a'");
      database.evictCollection("people");
      people = database.createCollection("people");
      assertThat(people.schema()).isEqualTo(Document.EMPTY);
      people.insertOne(Document.of("a", 1));
    }
  }

  /**
   * Only one of the two peers has a schema. Both peers store all documents and return the same
   * results.
   */
  @Test
  void sync_withAPeerWithoutTheSchema_losesNoData() {
    try (NodePair pair = new NodePair()) {
      pair.aliceCollection().setSchema(PERSON);
      pair.aliceCollection().insertOne(anna());
      pair.bobCollection().insertOne(Document.of("_id", "bob", "nick", "B"));
      pair.sync(); // also asserts that both peers have equal data
      assertThat(pair.aliceCollection().countDocuments()).isEqualTo(2);
      assertThat(pair.bobCollection().schema()).isEqualTo(Document.EMPTY);
      assertThat(pair.aliceCollection().schemaViolations())
          .extracting(Misfit::id)
          .containsExactly(Value.of("bob"));
      pair.bobCollection()
          .updateOne(
              Filter.eq("_id", "bob"),
              Update.combine(Update.unset("nick"), Update.set("name", "B")));
      pair.bobCollection().updateOne(Filter.eq("_id", "anna"), Update.set("age", "old"));
      pair.aliceCollection().updateOne(Filter.eq("_id", "anna"), Update.set("born", "1995-01-31"));
      pair.sync();
      assertThat(pair.aliceCollection().schemaViolations())
          .containsExactly(
              new Misfit(Value.of("anna"), "'age': expected type integer, got \"old\""));
    }
  }

  @Test
  @Tag("long")
  void schema_onRocksDb_survivesARestart(@TempDir Path directory) {
    KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
    try (Store store = RocksStores.open(RocksStoreOptions.of(directory));
        Pleach pleach = Pleach.open(PleachOptions.builder(store, keys).build())) {
      Collection people = ApiBridge.createDatabase(pleach).createCollection("people");
      people.insertOne(Document.of("_id", 1));
      people.setSchema(PERSON);
    }
    try (Store store = RocksStores.open(RocksStoreOptions.of(directory));
        Pleach pleach = Pleach.open(PleachOptions.builder(store, keys).build())) {
      Collection people = pleach.databases().get(0).collection("people");
      assertThat(people.schemaViolations()).extracting(Misfit::id).containsExactly(Value.of(1L));
      assertRejected(() -> people.insertOne(Document.of("a", 1)), "'a'");
    }
  }
}
