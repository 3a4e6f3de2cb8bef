package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.car.internal.CarBlock;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.car.internal.CarWriter;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PleachOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a backup contains everything or warns, and that a failed restore hides no gap. */
@Tag("long")
class ArchiveCompletenessTest {
  private static final Optional<Duration> WEEK = Optional.of(Duration.ofDays(7));
  private static final int PIECE_BYTES = 64_512;

  /** The last piece is shorter than the overhead of the other chunks. */
  private static final int PHOTO_BYTES = 5 * PIECE_BYTES + 10;

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");
  private final DatabaseId garden = ann.pleach().privateDatabase("garden").id();

  @BeforeEach
  void createCollection() {
    garden(ann).members().addRecoveryLink(_ -> {});
    garden(ann).createCollection("notes");
  }

  @AfterEach
  void close() {
    network.close();
  }

  private Database garden(TestDevice device) {
    return device.pleach().database(garden);
  }

  private Collection notes(TestDevice device) {
    return garden(device).collection("notes");
  }

  private static byte[] content(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private Attachment attach(TestDevice device, int length) throws IOException {
    Attachment photo =
        device.pleach().attachments().put(new ByteArrayInputStream(content(length)), "image/jpeg");
    notes(device).insertOne(Document.of("_id", "photo", "photo", photo));
    return photo;
  }

  private static byte[] backUp(Database database) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    database.backup(out);
    return out.toByteArray();
  }

  private static void restore(TestDevice device, byte[] archive) throws IOException {
    device.pleach().restore(new ByteArrayInputStream(archive));
  }

  private void assertReadsOffline(TestDevice device, Attachment photo) throws IOException {
    network.disconnectAll();
    assertThat(device.pleach().attachments().isLocal(photo)).isTrue();
    try (InputStream in = device.pleach().attachments().open(photo)) {
      assertThat(Arrays.mismatch(in.readAllBytes(), content((int) photo.length()))).isEqualTo(-1);
    }
  }

  /** Connects the devices over a slow link until a condition is true. */
  private void syncSlowlyUntil(long bytesPerSecond, BooleanSupplier condition) {
    network.limitBandwidth(bytesPerSecond);
    network.heal();
    for (int i = 0; i < 600 && !condition.getAsBoolean(); i++) {
      network.pass(Duration.ofMillis(200));
    }
    network.disconnectAll();
    assertThat(condition.getAsBoolean()).isTrue();
  }

  private TestDevice subscriber() {
    TestDevice phone = network.device("phone");
    phone
        .pleach()
        .join(garden(ann).members().inviteOwnDevice(WEEK), "phone", List.of())
        .subscriptions("notes")
        .subscribe("open", Filter.eq("open", true));
    network.meet(ann, phone);
    return phone;
  }

  private Attachment attachAndEvict(TestDevice phone) throws IOException {
    Attachment photo = attach(phone, 2_000_000);
    syncSlowlyUntil(10_000, () -> notes(phone).find().toList().isEmpty());
    assertThat(ann.pleach().attachments().isLocal(photo)).isFalse();
    return photo;
  }

  @Test
  void backup_documentIsEvicted_hasItsAttachmentInTheArchiveOfItsDatabase() throws IOException {
    TestDevice phone = subscriber();
    Attachment photo = attachAndEvict(phone);
    Database other = phone.pleach().privateDatabase("other");

    restore(ann, backUp(other));
    assertThat(ann.pleach().attachments().isLocal(photo)).isFalse();
    restore(ann, backUp(garden(phone)));

    assertReadsOffline(ann, photo);
  }

  @Test
  void backup_attachmentsAreExcludedOrErased_omitsThoseOfEvictedDocuments() throws IOException {
    TestDevice phone = subscriber();
    Attachment photo = attachAndEvict(phone);
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    garden(phone).backup(out, BackupOptions.defaults().withoutAttachments());
    assertThat(out.size()).isLessThan(PIECE_BYTES);

    phone.pleach().attachments().erase(photo);
    assertThat(backUp(garden(phone))).hasSizeLessThan(PIECE_BYTES);
  }

  @Test
  void restore_lastOfSeveralArchivesLacksAChunk_attachmentIsNotLocal(@TempDir Path folder)
      throws IOException {
    TestDevice phone = subscriber();
    Attachment photo = attachAndEvict(phone);
    phone.pleach().backup(folder, BackupOptions.defaults().withDatabasesPerArchive(1));
    String last = Files.readAllLines(folder.resolve("backup.index")).get(1);

    restoreWithoutChunk(ann, Files.readAllBytes(folder.resolve(last)), 1);
    assertNotLocal(ann, photo);

    ann.pleach().restore(folder);
    assertReadsOffline(ann, photo);
  }

  /**
   * Imports an archive without one chunk. An interrupted import of an archive in the order of the
   * hashes has the same result.
   *
   * @param position the position of the chunk, counted from the last chunk
   */
  private static void restoreWithoutChunk(TestDevice device, byte[] archive, int position)
      throws IOException {
    CarReader reader = CarReader.open(new ByteArrayInputStream(archive)).orThrow();
    List<CarBlock> sections = new ArrayList<>();
    for (var next = reader.next().orThrow(); next.isPresent(); next = reader.next().orThrow()) {
      sections.add(next.get());
    }
    sections.remove(sections.size() - 2 - position); // The last section is the marker END.
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    CarWriter writer = CarWriter.begin(out, reader.roots());
    for (CarBlock section : sections) {
      writer.add(section.cid(), section.bytes());
    }
    assertThatThrownBy(() -> restore(device, out.toByteArray()))
        .hasMessageContaining("attachments are missing");
  }

  /** Checks the status before and after the indexing of the chunks, and after a restart. */
  private void assertNotLocal(TestDevice device, Attachment photo) {
    assertThat(device.pleach().attachments().isLocal(photo)).isFalse();
    network.pass(Duration.ofMinutes(2));
    assertThat(device.pleach().attachments().isLocal(photo)).isFalse();
    device.restart();
    assertThat(device.pleach().attachments().isLocal(photo)).isFalse();
  }

  private TestDevice member() {
    return member(options -> {});
  }

  private TestDevice member(Consumer<PleachOptions.Builder> options) {
    TestDevice bob = network.device("bob", options);
    bob.pleach().join(garden(ann).members().inviteOwnDevice(WEEK)).setName("garden");
    network.meet(ann, bob);
    network.disconnectAll();
    return bob;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void restore_rootArrivesWithoutALeaf_isLocalOnlyAfterTheNextRestore(int leaf) throws IOException {
    TestDevice bob = member();
    Attachment photo = attach(ann, PHOTO_BYTES);
    byte[] archive = backUp(garden(ann));

    restoreWithoutChunk(bob, archive, leaf);
    assertNotLocal(bob, photo);
    restore(bob, archive);

    assertReadsOffline(bob, photo);
    network.pass(Duration.ofMinutes(2));
    assertReadsOffline(bob, photo);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fetch_afterInterruptedRestore_downloadsTheRest(boolean isAsync) throws IOException {
    assertFetchCompletes(PHOTO_BYTES, 1, isAsync);
  }

  @Test
  void prefetch_startsAfterInterruptedRestore_downloadsTheRest() throws IOException {
    TestDevice bob = member(options -> options.keepsAttachments(true));
    Attachment photo = attach(ann, PHOTO_BYTES);
    restoreWithoutChunk(bob, backUp(garden(ann)), 1);
    assertNotLocal(bob, photo);

    network.heal();
    network.pass(Duration.ofMinutes(10));

    assertReadsOffline(bob, photo);
  }

  @Test
  @Tag("extended")
  void fetch_treeOfThreeLevelsLacksALeaf_downloadsTheRest() throws IOException {
    assertFetchCompletes(2_017 * PIECE_BYTES, 100, true);
  }

  private void assertFetchCompletes(int length, int missing, boolean isAsync) throws IOException {
    TestDevice bob = member();
    Attachment photo = attach(ann, length);
    restoreWithoutChunk(bob, backUp(garden(ann)), missing);
    assertNotLocal(bob, photo);

    network.heal();
    network.settle();
    if (isAsync) {
      network.await(bob.pleach().attachments().fetchAsync(photo));
    } else {
      bob.pleach().attachments().fetch(photo);
    }

    assertReadsOffline(bob, photo);
  }

  @Test
  void backup_transactionHasArrivedPartly_warnsOnlyForItsDatabase() throws IOException {
    garden(ann).createCollection("stock");
    TestDevice bob = member();
    Database other = bob.pleach().privateDatabase("other");
    other.createCollection("notes").insertOne(Document.of("_id", "note"));
    garden(ann)
        .runInTransaction(
            transaction -> {
              transaction.collection("notes").insertOne(Document.of("_id", "order"));
              transaction.collection("stock").insertOne(Document.of("body", content(200_000)));
            });
    syncSlowlyUntil(10_000, () -> !notes(bob).history("order").isEmpty());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String warning = "only a part of a transaction in these databases: 'garden';";

    assertThat(garden(bob).backup(out).warnings()).anyMatch(one -> one.contains(warning));
    assertThat(bob.pleach().backup(out, BackupOptions.defaults()).warnings())
        .anyMatch(one -> one.contains(warning));
    assertThat(other.backup(out).warnings()).isEmpty();

    syncSlowlyUntil(1_000_000, () -> notes(bob).findById("order").isPresent());
    assertThat(garden(bob).backup(out).warnings()).noneMatch(one -> one.contains("transaction"));
  }
}
