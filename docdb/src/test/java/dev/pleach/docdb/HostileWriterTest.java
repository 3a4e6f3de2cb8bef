package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.ScopeMembership;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how a database handles blocks from a writer who knows the database address and bypasses the
 * database API.
 */
class HostileWriterTest {
  private final Node node = Node.isolated();
  private final Database database = node.pleach().createDatabase();
  private final Collection collection = database.createCollection("c");

  @AfterEach
  void close() {
    node.close();
  }

  private void write(String scope, int rootType, Value documentKey, DocumentEdit.Edit edit) {
    ScopeSecret secret = database.id().scopeSecret(scope);
    DocumentName name =
        new DocumentName(
            ScopeMembership.open(secret).scopeId(),
            rootType,
            secret.idHash(DagCbor.encode(documentKey)));
    node.pleach().replica().edit(name, edit).toCompletableFuture().join();
  }

  private void write(String scope, Value documentKey, DocumentEdit.Edit edit) {
    write(scope, ContainerType.MAP.number(), documentKey, edit);
  }

  private static DocumentEdit.Edit set(String key, Value value) {
    return (editor, now) -> editor.set(Path.of(key), value);
  }

  @Test
  void idFieldOverwritten_doesNotChangeTheDocumentId() {
    collection.insertOne(json("{'_id':'a','n':1}"));
    collection.insertOne(json("{'_id':'b','n':2}"));
    write("c", Value.of("a"), set("_id", Value.of("b")));
    assertThat(collection.find().toList())
        .containsExactly(json("{'_id':'a','n':1}"), json("{'_id':'b','n':2}"));
    node.restart();
    Collection reopened = node.database(database.id()).collection("c");
    assertThat(reopened.find().toList())
        .containsExactly(json("{'_id':'a','n':1}"), json("{'_id':'b','n':2}"));
    reopened.updateOne(json("{'_id':'a'}"), json("{'$inc':{'n':1}}"));
    assertThat(reopened.findById("a")).hasValue(json("{'_id':'a','n':2}"));
  }

  @Test
  void documentWithoutAMatchingIdField_isHiddenUntilTheIdIsWritten() {
    write("c", Value.of("x"), set("n", Value.of(1L)));
    write("c", Value.of("x"), set("_id", Value.of("y")));
    write("c", Value.of("list"), set("_id", Value.of(List.of())));
    assertThat(collection.find().toList()).isEmpty();
    node.restart();
    Collection reopened = node.database(database.id()).collection("c");
    assertThat(reopened.find().toList()).isEmpty();
    write("c", Value.of("x"), set("_id", Value.of("x")));
    assertThat(reopened.find().toList()).containsExactly(json("{'_id':'x','n':1}"));
  }

  @Test
  void documentWithANonMapRoot_isHidden() {
    write(
        "c",
        ContainerType.LIST.number(),
        Value.of("l"),
        (editor, now) -> editor.push(Path.ROOT, List.of(Value.of("l"))));
    assertThat(collection.find().toList()).isEmpty();
    node.restart();
    assertThat(node.database(database.id()).collection("c").find().toList()).isEmpty();
  }

  @Test
  void catalogue_invalidCollectionNames_areIgnored() {
    for (Object name : List.of("", "a\nb", "n".repeat(256), 7, new byte[] {1})) {
      Value id = ValueConverter.of(name);
      write("", id, set("_id", id));
    }
    assertThat(database.collectionNames()).containsExactly("c");
    node.restart();
    assertThat(node.database(database.id()).collectionNames()).containsExactly("c");
  }

  @Test
  void reservedFieldNames_areReturnedAndDoNotBreakQueriesOrUpdates() {
    collection.insertOne(json("{'_id':'a'}"));
    write("c", Value.of("a"), set("$where", Value.of("1")));
    write("c", Value.of("a"), set("a.b", Value.of(1L)));
    Document found = collection.findById("a").orElseThrow();
    assertThat(found.fields()).containsKeys("$where", "a.b");
    assertThat(collection.find(json("{'a.b':1}")).toList()).isEmpty();
    assertThat(collection.updateOne(json("{'_id':'a'}"), json("{'$set':{'n':1}}")).modifiedCount())
        .isEqualTo(1);
    assertThat(
            collection
                .replaceOne(Filter.eq("_id", "a"), json("{'n':2}"), UpdateOptions.defaults())
                .modifiedCount())
        .isEqualTo(1);
    assertThat(collection.findById("a")).hasValue(json("{'_id':'a','n':2}"));
  }
}
