package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.RemovalReason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;

/** Provides Ann's database with the collections "notes" and "album", and further devices. */
abstract class AlbumFixture {
  static final int PHOTO_BYTES = 70_000;
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  final TestNetwork network = TestNetwork.of(1);
  final TestDevice ann = network.device("ann");

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  DatabaseId create(boolean isPrivate) {
    Database database =
        isPrivate
            ? ApiBridge.createPrivateDatabase(ann.pleach(), "ann")
            : ApiBridge.createDatabase(ann.pleach());
    database.setName("db");
    database.createCollection("notes").insertOne(Document.of("_id", "first"));
    database.createCollection("album");
    return database.id();
  }

  static Database database(TestDevice device) {
    return device.pleach().findDatabase("db").orElseThrow();
  }

  static Collection notes(TestDevice device) {
    return database(device).collection("notes");
  }

  static SyncState state(TestDevice device) {
    return database(device).syncState();
  }

  /** Returns an invite for another device of Ann. */
  Invite ownInvite() {
    if (database(ann).isPrivate() && !database(ann).members().isRecoverable()) {
      database(ann).members().addRecoveryLink(_ -> {});
    }
    return database(ann).isPrivate()
        ? database(ann).members().inviteOwnDevice(Optional.empty())
        : database(ann).invite();
  }

  Invite invite(Role role) {
    return database(ann).isPrivate()
        ? database(ann).members().invite(InviteTerms.of(role))
        : database(ann).invite();
  }

  TestDevice add(String name, Invite invite, Consumer<PleachOptions.Builder> options) {
    TestDevice device = network.device(name, options);
    device.pleach().join(invite, name).setName("db");
    network.settle();
    return device;
  }

  TestDevice add(String name) {
    return add(name, ownInvite(), options -> {});
  }

  TestDevice addHost() {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1 << 30, 5);
    TestDevice host =
        network
            .device("host", options -> options.keepsAttachments(true))
            .onStart(pleach -> pleach.hostFor(terms));
    database(ann).hostAt(host.address().text(), "user");
    return host;
  }

  static List<Attachment> addPhotos(TestDevice device, int count) throws IOException {
    List<Attachment> photos = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      photos.add(
          device
              .pleach()
              .attachments()
              .put(new ByteArrayInputStream(new byte[PHOTO_BYTES]), "image/png"));
      database(device).collection("album").insertOne(Document.of("photo", photos.get(i)));
    }
    return photos;
  }

  static void assertReads(TestDevice device, List<Attachment> photos) throws IOException {
    for (Attachment photo : photos) {
      try (InputStream in = device.pleach().attachments().open(photo)) {
        assertThat(in.readAllBytes()).hasSize(PHOTO_BYTES);
      }
    }
  }

  static long countLocal(TestDevice device, List<Attachment> photos) {
    return photos.stream().filter(device.pleach().attachments()::isLocal).count();
  }

  static List<RemovalReason> reasons(TestDevice device) {
    return device.pleach().pendingRemovals().stream().map(PendingRemoval::reason).toList();
  }
}
