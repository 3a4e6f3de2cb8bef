package dev.pleach.docdb.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Pleach;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests opening a database by a name, which is local to one device, and by a secret, which is the
 * same on all devices.
 */
class DatabaseNamesTest {
  private final Node node = Node.isolated();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void name_opensOneDatabaseForAllThreadsAndAfterARestart() {
    Set<DatabaseId> ids =
        IntStream.range(0, 16)
            .parallel()
            .mapToObj(i -> node.pleach().publicDatabase("garden").id())
            .collect(Collectors.toSet());

    assertThat(ids).containsExactly(node.restart().pleach().publicDatabase("garden").id());
    assertThat(node.pleach().publicDatabase("Garden").id()).isNotIn(ids);
    assertThat(node.pleach().databases()).hasSize(2);
  }

  @Test
  void name_withComposedOrDecomposedAccents_opensTheSameDatabase() {
    Pleach pleach = node.pleach();
    assertThat(pleach.publicDatabase("caf\u00e9").id())
        .isEqualTo(pleach.publicDatabase("cafe\u0301").id());
    assertThat(pleach.publicDatabase("the\u0301").id())
        .isEqualTo(pleach.publicDatabase("th\u00e9").id());
  }

  @Test
  void privateDatabase_concurrentCallsAndRestart_openOnePrivateDatabase() {
    IntStream.range(0, 4)
        .parallel()
        .forEach(
            i ->
                node.pleach()
                    .privateDatabase("garden")
                    .createCollection("todos")
                    .insertOne(Document.of("_id", i)));

    Database garden = node.restart().pleach().privateDatabase("garden");

    assertThat(garden.isPrivate()).isTrue();
    assertThat(garden.collection("todos").countDocuments()).isEqualTo(4);
    assertThat(node.pleach().databases()).hasSize(1);
  }

  @Test
  void privateDatabase_nameOfPublicDatabase_throwsAndChangesNothing() {
    DatabaseId id = node.pleach().publicDatabase("garden").id();
    assertThatThrownBy(() -> node.pleach().privateDatabase("garden"))
        .hasMessageContaining("'garden' is public");

    node.pleach().leaveDatabase(id);
    assertThatThrownBy(() -> node.pleach().privateDatabase("garden"))
        .hasMessageContaining("'garden' is public");

    assertThat(node.pleach().databases()).isEmpty();
    assertThat(node.pleach().publicDatabase("garden").id()).isEqualTo(id);
  }

  @Test
  void publicDatabase_concurrentCallsAndRestart_openOnePublicDatabase() {
    Set<DatabaseId> ids =
        IntStream.range(0, 16)
            .parallel()
            .mapToObj(i -> node.pleach().publicDatabase("board").id())
            .collect(Collectors.toSet());

    Database board = node.restart().pleach().publicDatabase("board");

    assertThat(ids).containsExactly(board.id());
    assertThat(board.isPrivate()).isFalse();
    assertThat(node.pleach().findDatabase("board").map(Database::id)).contains(board.id());
  }

  @Test
  void publicDatabase_afterLeave_joinsAgain() {
    DatabaseId id = node.pleach().publicDatabase("board").id();
    node.pleach().leaveDatabase(id);

    assertThat(node.pleach().publicDatabase("board").id()).isEqualTo(id);
    assertThat(node.pleach().databases()).hasSize(1);
  }

  @Test
  void publicDatabase_nameOfPrivateDatabase_throwsAndChangesNothing() {
    DatabaseId id = node.pleach().privateDatabase("garden").id();
    node.pleach().leaveDatabase(id);

    assertThatThrownBy(() -> node.pleach().publicDatabase("garden"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("'garden' is private");

    assertThat(node.pleach().databases()).isEmpty();
    assertThat(node.pleach().privateDatabase("garden").id()).isEqualTo(id);
  }

  @Test
  void privateDatabase_canBeNamedAndRenamed() {
    Database privateDatabase = ApiBridge.createPrivateDatabase(node.pleach(), "ann");
    assertThat(privateDatabase.name()).isEmpty();

    privateDatabase.setName("flats").setName("houses").setName("houses");

    assertThat(node.restart().pleach().findDatabase("houses").orElseThrow().id())
        .isEqualTo(privateDatabase.id());
    assertThat(node.database(privateDatabase.id()).name()).contains("houses");
    assertThat(node.pleach().publicDatabase("flats").id()).isNotEqualTo(privateDatabase.id());
  }

  @Test
  void setName_nameOfAnotherDatabase_throwsUntilThatDatabaseIsLeft() {
    Database first = node.pleach().publicDatabase("garden");
    Database second = ApiBridge.createDatabase(node.pleach());

    assertThatThrownBy(() -> second.setName("garden")).hasMessageContaining("'garden'");
    node.pleach().leaveDatabase(first.id());

    assertThat(second.setName("garden").id())
        .isEqualTo(node.pleach().publicDatabase("garden").id());
  }

  @Test
  void databaseThatWasLeft_isReopenedByItsName() {
    Database garden = node.pleach().publicDatabase("garden");
    garden.createCollection("todos").insertOne(Document.of("_id", 1));
    node.pleach().leaveDatabase(garden.id());

    Collection todos = node.restart().pleach().publicDatabase("garden").createCollection("todos");

    assertThat(todos.countDocuments(Filter.all())).isOne();
  }

  @Test
  void publicDatabase_linkOrAddressAsName_throws() {
    Database garden = node.pleach().publicDatabase("pleach1");

    for (String text : List.of(garden.address(), garden.invite().link())) {
      assertThatThrownBy(() -> node.pleach().publicDatabase(text))
          .hasMessageContaining("join")
          .hasMessageNotContaining(text);
    }
  }

  @Test
  void sharedSecret_differentUnicodeFormOrWhitespace_opensTheSameDatabase() {
    Database room = node.pleach().room("caf\u00e9 under the old hedge");

    assertThat(HexFormat.of().formatHex(room.id().bytes()))
        .isEqualTo("d3ba328b7a1b5a60639f7ff5656b9027673f4c5853b87890e71dd869f8e9d262");
    assertThat(node.pleach().room(" cafe\u0301 under the old hedge\r\n").id()).isEqualTo(room.id());
    assertThatThrownBy(() -> node.pleach().room("my room")).hasMessageContaining("at least 20");
  }

  @Test
  void openFolder_withoutTheStarterModule_reportsTheMissingDependency(@TempDir Path folder) {
    assertThatThrownBy(() -> Pleach.open(folder)).hasMessageContaining("dev.pleach:pleach");
  }
}
