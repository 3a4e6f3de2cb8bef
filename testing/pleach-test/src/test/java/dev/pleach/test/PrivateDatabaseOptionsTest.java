package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link Pleach#privateDatabase(String, DatabaseOptions)}. */
class PrivateDatabaseOptionsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final TestNetwork network = TestNetwork.of(1);
  private final List<String> links = new ArrayList<>();

  @AfterEach
  void close() {
    network.close();
  }

  private Database open(Pleach pleach) {
    DatabaseOptions options =
        DatabaseOptions.defaults().withMemberName("Alice").withRecoveryLink(this::showToUser);
    Database database = pleach.privateDatabase("garden", options);
    return database;
  }

  private void showToUser(String link) {
    links.add(link);
  }

  @Test
  void privateDatabase_existingName_keepsTheSettingsOfTheCreation() {
    TestDevice device = network.device("alice");
    DatabaseId id =
        device
            .pleach()
            .privateDatabase(
                "garden",
                DatabaseOptions.defaults().withKeyPerCollection(true).withMemberName("Ann"))
            .id();
    device.restart();
    device.fillDisk();

    Database database = open(device.pleach());

    assertThat(database.id()).isEqualTo(id);
    assertThat(links).isEmpty();
    assertThat(database.members().isRecoverable()).isFalse();
    assertThat(database.members().hasKeyPerCollection()).isTrue();
    assertThat(database.members().self().orElseThrow().name()).contains("Ann");
  }

  @ParameterizedTest
  @EnumSource(CrashPoint.class)
  @Tag("long")
  void privateDatabase_crashAtEachWrite_lastLinkRecoversTheDatabase(CrashPoint point) {
    TestDevice sample = network.device("sample");
    long before = sample.writeCount();
    open(sample.pleach());
    long writes = sample.writeCount() - before;
    assertThat(writes).isGreaterThan(2);
    for (int write = 1; write <= writes; write++) {
      TestDevice device = network.device("alice" + write);
      device.crashAtWrite(write, point);
      var unused = catchThrowable(() -> open(device.pleach()));
      assertThat(device.isRunning()).isFalse();
      device.start();
      open(device.pleach()).createCollection("todos").insertOne(Document.of("_id", 1));

      TestDevice replacement = network.device("replacement" + write);
      Database recovered = replacement.pleach().join(links.get(links.size() - 1));
      network.settle();

      assertThat(recovered.collection("todos").countDocuments()).isOne();
      assertThat(recovered.members().self().flatMap(Member::role)).contains(Role.OWNER);
      assertThat(device.pleach().databaseCount()).isOne();
      assertThat(device.pleach().sync(TIMEOUT).isComplete()).as("after write %d", write).isTrue();
      device.stop();
      replacement.stop();
    }
  }

  @Test
  void privateDatabase_handlerThrows_storesNothing() {
    TestDevice device = network.device("alice");
    network.settle();
    long before = device.writeCount();
    DatabaseOptions cancelled =
        DatabaseOptions.defaults()
            .withRecoveryLink(
                link -> {
                  throw new CancellationException();
                });

    assertThatThrownBy(() -> device.pleach().privateDatabase("garden", cancelled))
        .isInstanceOf(CancellationException.class);

    assertThat(device.writeCount()).isEqualTo(before);
    assertThat(open(device.pleach()).members().isRecoverable()).isTrue();
  }

  @Test
  void privateDatabase_nameIsTakenWhileTheLinkIsShown_reportsTheInvalidLink() {
    Pleach pleach = network.device("alice").pleach();
    DatabaseOptions options =
        DatabaseOptions.defaults().withRecoveryLink(link -> pleach.publicDatabase("garden"));

    assertThatThrownBy(() -> pleach.privateDatabase("garden", options))
        .hasMessageContaining("discard the link");
    assertThatThrownBy(() -> open(pleach)).hasMessageContaining("is public");
    assertThat(links).isEmpty();
  }

  @Test
  void privateDatabase_handlerIsInterrupted_storesNothing() {
    Pleach pleach = network.device("alice").pleach();
    DatabaseOptions options =
        DatabaseOptions.defaults().withRecoveryLink(link -> Thread.currentThread().interrupt());

    Throwable thrown = catchThrowable(() -> pleach.privateDatabase("garden", options));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown).hasMessageContaining("interrupted");
    open(pleach);
    assertThat(links).hasSize(1);
  }
}
