package dev.pleach.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.port.NameSystem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CloudFolderTest {
  private static final String ADDRESS = "folder:/cloud/notes";

  private final TestNetwork network = TestNetwork.of(1);
  private final CloudFolder drive = network.cloudFolder(ADDRESS);
  private final TestDevice phone = network.device("phone");
  private final TestDevice laptop = network.device("laptop");

  @AfterEach
  void close() {
    network.close();
  }

  private static Collection notes(TestDevice device) {
    return device.pleach().publicDatabase("notes").createCollection("notes");
  }

  private void shareNotes() {
    laptop.pleach().join(phone.pleach().publicDatabase("notes").invite()).setName("notes");
    network.disconnectAll();
    network.devices().forEach(device -> device.onStart(pleach -> pleach.syncThrough(ADDRESS)));
    notes(phone);
    network.settle();
  }

  private NameSystem records(TestDevice device) {
    return drive.localFolder(device).open(() -> true, () -> {}).names();
  }

  private void write(TestDevice device, String name, String text) {
    NameSystem records = records(device);
    records.write(name, text.getBytes(UTF_8), records.read(name).map(NameSystem.Named::version));
  }

  private List<String> texts(TestDevice device) {
    NameSystem records = records(device);
    return records.list("a").keySet().stream()
        .map(name -> new String(records.read(name).orElseThrow().bytes(), UTF_8))
        .toList();
  }

  @Test
  void write_whileOffline_arrivesAfterReconnecting() {
    laptop.pleach().join(phone.pleach().publicDatabase("notes").invite()).setName("notes");

    CloudFolder drive = network.cloudFolder(ADDRESS);
    network.disconnectAll();
    phone.onStart(pleach -> pleach.syncThrough(ADDRESS));
    laptop.onStart(pleach -> pleach.syncThrough(ADDRESS));

    drive.setOnline(phone, false);
    notes(phone).insertOne(Document.of("title", "written on the train"));
    network.settle();
    assertThat(drive.isUploaded(phone)).isFalse();
    assertThat(notes(laptop).countDocuments()).isZero();

    drive.setOnline(phone, true);
    network.assertConverged();
    assertThat(drive.isUploaded(phone)).isTrue();
    assertThat(notes(laptop).countDocuments()).isOne();
  }

  @Test
  void settle_delayLongerThanQuietPeriod_waitsForTheFiles() {
    shareNotes();
    drive.setDelay(Duration.ofMinutes(40), Duration.ofHours(1));
    notes(phone).insertOne(Document.of("title", "late"));

    network.pass(Duration.ofMinutes(79));
    assertThat(notes(laptop).countDocuments()).isZero();
    network.settle();
    assertThat(notes(laptop).countDocuments()).isOne();
  }

  @Test
  void assertConverged_offlineTool_namesTheFolderUntilRecover() {
    shareNotes();
    drive.setOnline(laptop, false);
    notes(phone).insertOne(Document.of("title", "missed"));

    assertThatThrownBy(network::assertConverged)
        .hasMessageContaining("is disconnected from the cloud folder " + ADDRESS);
    network.recover();
    network.disconnectAll();
    network.assertConverged();
  }

  @Test
  void upload_whilePleachIsStopped_reachesLaterDevice() {
    write(phone, "a/b", "first");
    phone.crash();
    network.settle();

    TestDevice tablet = network.device("tablet");
    assertThat(texts(tablet)).isEmpty();
    network.settle();
    assertThat(texts(tablet)).containsExactly("first");
  }

  @Test
  void upload_interruptedByGoingOffline_doesNotArrive() {
    write(phone, "a/b", "first");
    drive.setOnline(laptop, true);
    drive.setOnline(phone, false);
    network.settle();

    assertThat(texts(laptop)).isEmpty();
  }

  @Test
  void upload_concurrentChanges_keepsConflictCopy() {
    drive.setOnline(laptop, false);
    write(laptop, "a/b", "laptop");
    write(phone, "a/b", "phone");
    network.settle();
    drive.setOnline(laptop, true);
    network.settle();

    assertThat(records(phone).list("a")).containsOnlyKeys("a/b", "a/b (conflicted copy 1)");
    assertThat(texts(phone)).containsExactly("phone", "laptop").isEqualTo(texts(laptop));
  }

  @Test
  void delete_concurrentWithChange_keepsOnlyChangedFile() {
    drive.setOnline(laptop, true);
    write(phone, "a/changed", "first");
    write(phone, "a/unchanged", "first");
    network.settle();
    drive.setOnline(laptop, false);
    records(laptop).delete("a/changed");
    records(laptop).delete("a/unchanged");
    write(phone, "a/changed", "second");
    network.settle();
    drive.setOnline(laptop, true);
    network.settle();

    assertThat(texts(phone)).containsExactly("second").isEqualTo(texts(laptop));
    assertThat(records(phone).read("a/unchanged")).isEqualTo(Optional.empty());
  }

  @Test
  void cloudFolder_invalidUse_namesTheRemedy() {
    phone.pleach().syncThrough("folder:shared");

    assertThatThrownBy(() -> network.cloudFolder("folder:shared"))
        .hasMessageContaining("call cloudFolder before syncThrough");
    assertThatThrownBy(() -> network.cloudFolder("/cloud"))
        .hasMessageContaining("write folder:/cloud");
    assertThatThrownBy(() -> drive.setDelay(Duration.ZERO, Duration.ofHours(2)))
        .hasMessageContainingAll("PT2H", "call setOnline");
  }
}
