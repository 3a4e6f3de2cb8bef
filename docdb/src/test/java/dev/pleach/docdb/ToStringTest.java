package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a database, a collection and an inserted id are printed. */
class ToStringTest {
  private final Node node = Node.isolated();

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

    node.pleach().close();

    assertThat(garden).hasToString("Database[private, name=garden]");
    assertThat(board).hasToString("Database[public, name=board]");
    assertThat(room).hasToString("Database[public]");
    assertThat(todos).hasToString("Collection[name=todos]");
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

    assertThat(former).hasToString("Database[public]");
  }

  @Test
  void database_foundAfterRestart_showsTheName() {
    node.pleach().publicDatabase("board");

    assertThat(node.restart().pleach().findDatabase("board").orElseThrow())
        .hasToString("Database[public, name=board]");
  }

  @Test
  void insertedId_generated_printsTheIdThatFindsTheDocument() {
    Collection todos = node.pleach().publicDatabase("board").createCollection("todos");

    String id = todos.insertOne(Document.of("title", "prune")).insertedId().toString();

    assertThat(todos.findById(id)).isPresent();
  }
}
