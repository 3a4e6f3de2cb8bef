package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.RestoreResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a restore brings back the names of databases, and reports what it leaves out. */
class RestoreReportTest {
  private final Team team = new Team(false);
  private final ByteArrayOutputStream archive = new ByteArrayOutputStream();

  @BeforeEach
  void backUp() throws IOException {
    team.database(team.ann).setName("shop").backup(archive);
  }

  @AfterEach
  void close() {
    team.close();
  }

  private RestoreResult restore(TestDevice device) throws IOException {
    return device.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
  }

  @Test
  void restore_onANewDevice_restoresTheName() throws IOException {
    TestDevice phone = team.network.device("phone");
    assertThat(restore(phone).warnings()).isEmpty();
    assertThat(phone.pleach().findDatabase("shop").orElseThrow().id()).isEqualTo(team.id);
  }

  @Test
  void restore_nameIsTaken_warns() throws IOException {
    TestDevice phone = team.network.device("phone");
    DatabaseId other = phone.pleach().publicDatabase("shop").id();
    assertThat(restore(phone).warnings()).singleElement().asString().contains("'shop'");
    assertThat(phone.pleach().publicDatabase("shop").id()).isEqualTo(other);
  }

  @Test
  void restore_documentIsErased_warns() throws IOException {
    team.collection(team.ann, "till").eraseById("x");
    assertThat(restore(team.ann).warnings())
        .singleElement()
        .asString()
        .startsWith("1 of the archive's documents");
  }

  @Test
  void restore_archiveLacksACollection_warns_andTheCollectionIsArrivingUntilItSyncs()
      throws IOException {
    TestDevice partial = team.join("partial", Role.WRITE, "till");
    archive.reset();
    team.database(partial).backup(archive);
    TestDevice phone = team.network.device("phone");

    assertThat(restore(phone).warnings()).singleElement().asString().contains("'bank'");

    phone.restart();
    assertThat(team.database(phone).collectionState("till")).isEqualTo(CollectionState.HERE);
    assertThat(team.database(phone).collectionState("bank")).isEqualTo(CollectionState.ARRIVING);
    team.network.meet(phone, team.ann);
    assertThat(team.database(phone).collectionState("bank")).isEqualTo(CollectionState.HERE);
  }

  @Test
  void backup_databaseIsBeingLeft_warns() throws IOException {
    team.ann.pleach().leaveDatabase(team.id);

    assertThat(team.ann.pleach().backup(archive, BackupOptions.defaults()).warnings())
        .singleElement()
        .asString()
        .contains(team.id.address());
  }
}
