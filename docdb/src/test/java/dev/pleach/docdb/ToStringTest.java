package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a database, a collection and an inserted id are printed. */
class ToStringTest {
  private final Node node = Node.isolated();

  record Todo(String id) {}

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void database_afterClose_showsKindAndNameButNoAddress() {
    Database garden = node.pleach().privateDatabase("garden");
    Database board = node.pleach().publicDatabase("board");
    Database room = node.pleach().room("a secret of more than 20 characters");
    Collection todos = garden.createCollection("todos");
    TypedCollection<Todo> typed = garden.collection("todos", Todo.class);
    Subscriptions subscriptions = garden.subscriptions("todos");

    node.pleach().close();

    assertThat(garden).hasToString("Database[private, name=garden]");
    assertThat(board).hasToString("Database[public, name=board]");
    assertThat(room.toString()).matches("Database\\[public, key=[0-9a-f]{16}]");
    assertThat(todos).hasToString("Collection[name=todos]");
    assertThat(typed).hasToString("TypedCollection[name=todos]");
    assertThat(subscriptions).hasToString("Subscriptions[collection=todos]");
  }

  @Test
  void database_renamedThroughAnotherObject_showsTheNewName() {
    Database board = node.pleach().publicDatabase("board");

    node.pleach().database(board.id()).setName("notices");

    assertThat(board).hasToString("Database[public, name=notices]");
  }

  @Test
  void database_nameTakenAfterLeave_showsNoName() {
    Database former = node.pleach().publicDatabase("board");
    node.pleach().leaveDatabase(former.id());

    node.pleach().publicDatabase("draft").setName("board");

    assertThat(former.toString()).startsWith("Database[public, key=");
  }

  @Test
  void database_foundAfterRestart_showsTheName() {
    node.pleach().publicDatabase("board");

    assertThat(node.restart().pleach().findDatabase("board").orElseThrow())
        .hasToString("Database[public, name=board]");
  }

  @Test
  void insertedId_uuidOrObjectId_printsTheUsualText() {
    Collection todos = node.pleach().publicDatabase("board").createCollection("todos");
    String uuid = "123e4567-e89b-12d3-a456-426614174000";
    String oid = "507f1f77bcf86cd799439011";

    assertThat(todos.insertOne(Document.of("_id", UUID.fromString(uuid))).insertedId())
        .hasToString(uuid);
    assertThat(todos.insertOne(Document.of("_id", Map.of("$oid", oid))).insertedId())
        .hasToString(oid);
  }

  @Test
  void insertedId_generated_printsTheIdThatFindsTheDocument() {
    Collection todos = node.pleach().publicDatabase("board").createCollection("todos");

    String id = todos.insertOne(Document.of("title", "prune")).insertedId().toString();

    assertThat(todos.findById(id)).isPresent();
  }
}
