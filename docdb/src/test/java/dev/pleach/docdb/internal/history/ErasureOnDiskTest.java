package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.PlaintextMarkers;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.port.KeyStore;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import dev.pleach.port.Store;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.internal.Archives;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that erased data remains in no file, using three devices on RocksDB and an unencrypted
 * shared folder. The test searches the files for marker words. Each marker is long and random and
 * is stored next to other markers, so compression cannot hide the marker.
 */
@Tag("integration")
class ErasureOnDiskTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final List<Device> devices = new ArrayList<>();
  private final PlaintextMarkers markers = new PlaintextMarkers();

  private final class Device {
    private final Path directory = folder.resolve("device" + devices.size());
    private final KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
    private Store store = RocksStores.open(RocksStoreOptions.of(directory));
    private Pleach pleach = open();

    Device() {
      devices.add(this);
    }

    private Pleach open() {
      return Pleach.open(
          PleachOptions.builder(store, keys)
              .transport(network.transport(keys.peerKey()))
              .keepsAttachments(true)
              .build());
    }

    void stop() {
      pleach.close();
      store.close();
    }

    void start() {
      store = RocksStores.open(RocksStoreOptions.of(directory));
      pleach = open();
    }

    /**
     * Waits until this device has the same state as another device and has applied all erasures.
     */
    void catchUp(Device other) {
      await().until(() -> root().equals(other.root()));
      pleach.replica().erasures().obeyed().toCompletableFuture().join();
    }

    private Digest root() {
      return pleach.replica().roots().toCompletableFuture().join().stateRoot();
    }

    /** Exports the database. */
    byte[] export(DatabaseId database) throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      var content =
          new Archives.Content(List.of(database), Map.of(), _ -> true, Optional.empty(), true);
      var _ = new Archives(pleach.replica()).write(content, out, (_, _) -> {});
      return out.toByteArray();
    }
  }

  @AfterEach
  void close() {
    devices.forEach(Device::stop);
    networkExecutor.shutdown();
  }

  private Set<String> markersInFiles(Path directory) throws IOException {
    Set<String> found = new TreeSet<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        found.addAll(markers.findIn(Files.readAllBytes(file)));
      }
    }
    return found;
  }

  private Collection insertMarkers(Device device, Database database) throws IOException {
    Collection people = database.createCollection("people");
    people.createIndex(Index.ascending("name"));
    Attachment photo =
        device.pleach.attachments().put(new ByteArrayInputStream(new byte[100_000]), "image/png");
    people.insertOne(
        Document.of("_id", markers.word("_id"))
            .with("name", markers.word("name"))
            .with("photo", photo));
    people.insertOne(Document.of("_id", "stays").with("name", markers.word("former value")));
    people.updateOne(Filter.eq("_id", "stays"), Update.set("name", "Lund"));
    database
        .createCollection(markers.word("collection"))
        .insertOne(Document.of("text", markers.word("text")));
    return people;
  }

  @Test
  void erasedData_isInNoFileAndIsNotRestoredByAnOldArchive() throws IOException {
    Device alice = new Device();
    Device bob = new Device();
    Device offline = new Device();
    Database database = ApiBridge.createDatabase(alice.pleach);
    Collection people = insertMarkers(alice, database);
    RemoteStorage shared =
        RemoteStorageProvider.openAny("folder:" + folder.resolve("shared") + "?saved=written");
    StorageSync sync = alice.pleach.replica().viaPublic(shared);
    sync.sync().toCompletableFuture().join();
    for (Device other : List.of(bob, offline)) {
      other.pleach.join(database.invite()).awaitCollection("people", TIMEOUT);
      other.catchUp(alice);
    }
    byte[] oldArchive = offline.export(database.id());
    offline.stop();
    assertThat(markers.findIn(oldArchive)).containsAll(markers.labels());
    assertThat(markersInFiles(offline.directory)).isNotEmpty();
    assertThat(markersInFiles(folder.resolve("shared"))).isNotEmpty();

    people.eraseById(markers.word("_id"));
    people.purgeHistory(Filter.all());
    database.eraseCollection(markers.word("collection"));
    sync.sync().toCompletableFuture().join();
    offline.start(); // does not open its collection
    bob.catchUp(alice);
    offline.catchUp(alice);
    var _ =
        new Archives(bob.pleach.replica())
            .take(new ByteArrayInputStream(oldArchive), (_, _) -> {})
            .orThrow();

    for (Device device : devices) {
      assertThat(device.pleach.database(database.id()).collection("people").find().toList())
          .containsExactly(Document.of("_id", "stays").with("name", "Lund"));
      assertThat(markers.findIn(device.export(database.id()))).isEmpty();
      device.pleach.compact();
      device.stop();
    }
    shared.close();
    assertThat(markersInFiles(folder)).isEmpty();
  }

  @Test
  void privateDatabase_onlyAdminsCanErase_andTheRelayAppliesErasures() {
    Device alice = new Device();
    Device writer = new Device();
    Device relay = new Device();
    Database database = ApiBridge.createPrivateDatabase(alice.pleach, "Alice");
    Collection people = database.createCollection("people");
    people.insertOne(Document.of("_id", "meier"));
    database.createCollection("whole").insertOne(Document.of("_id", "any"));
    List<DocumentId> documents =
        List.of(people.documentId("meier"), database.collection("whole").documentId("any"));
    relay.pleach.join(database.members().invite(InviteTerms.of(Role.RELAY)));
    Database writerDatabase =
        writer.pleach.join(database.members().invite(InviteTerms.of(Role.WRITE)));
    Collection writerPeople = writerDatabase.awaitCollection("people", TIMEOUT);
    Eventually.contains(writerPeople, Document.of("_id", "meier"));
    await().until(() -> countStored(relay, documents) == 2);

    assertThatThrownBy(() -> writerPeople.eraseById("meier"))
        .isInstanceOf(NotAllowedException.class);
    assertThatThrownBy(() -> writerPeople.purgeHistory(Filter.all()))
        .isInstanceOf(NotAllowedException.class);
    assertThat(writerPeople.history("meier")).hasSize(1);
    people.eraseById("meier");
    database.eraseCollection("whole");

    await().until(() -> countStored(relay, documents) + countStored(writer, documents) == 0);
  }

  private static long countStored(Device device, List<DocumentId> documents) {
    return documents.stream()
        .filter(one -> !device.pleach.replica().heads(one).toCompletableFuture().join().isEmpty())
        .count();
  }
}
