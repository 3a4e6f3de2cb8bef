package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@link Pleach#open(Path)} creates, persists and rejects. */
@Timeout(120)
@Tag("integration")
@net.jqwik.api.Tag("integration")
class OpenFolderTest {
  @TempDir private Path devices;

  private Pleach open(String device) {
    return Pleach.open(devices.resolve(device));
  }

  private static Collection todos(Pleach pleach) {
    return pleach
        .findDatabase("garden")
        .orElseGet(() -> pleach.publicDatabase("garden"))
        .createCollection("todos");
  }

  private static void await(Collection todos, Filter filter) {
    CompletableFuture<ChangeEvent> arrived = new CompletableFuture<>();
    try (Watch watch = todos.watch(filter, WatchStart.EXISTING, arrived::complete)) {
      arrived.join();
    }
  }

  @Test
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "under Wine, an interrupted FileChannel.lock leaves its file open")
  void open_interrupted_reportsTheInterruptAndReleasesTheFolder() {
    for (String state : List.of("a new folder", "an existing folder")) {
      Thread.currentThread().interrupt();
      Throwable failure =
          catchThrowable(() -> Pleach.open(devices, PleachOptions.Builder::offline).close());
      assertThat(Thread.interrupted()).isTrue();
      assertThat(failure)
          .as(state)
          .isInstanceOf(IllegalStateException.class)
          .hasCauseInstanceOf(InterruptedException.class);
      Pleach.open(devices, PleachOptions.Builder::offline).close();
    }
  }

  @Test
  void open_sameFolderAgain_hasSameDocumentsAndPeerId() {
    Set<PeerId> peers = new HashSet<>();
    for (int run = 1; run <= 3; run++) {
      try (Pleach pleach = open(OS.WINDOWS.isCurrentOs() ? "Gärten #1/50%" : "Gärten #1?/50%")) {
        todos(pleach).insertOne(Document.of("run", run));
        assertThat(todos(pleach).countDocuments(Filter.all())).isEqualTo(run);
        assertThat(pleach.databases()).hasSize(1);
        peers.add(pleach.replica().peerId());
      }
    }
    assertThat(peers).hasSize(1);
  }

  @Test
  void open_folderInUse_throwsAndFirstInstanceContinues() {
    try (Pleach first = open("a")) {
      assertThatThrownBy(() -> open("a")).isInstanceOf(StoreInUseException.class);
      todos(first).insertOne(Document.of("_id", 1));
    }
  }

  @Test
  void open_fails_releasesFolder() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      String address = "/ip4/127.0.0.1/tcp/" + taken.getLocalPort();
      assertThatThrownBy(() -> Pleach.open(devices, options -> options.listen(address)))
          .isInstanceOf(TransportException.class);
    }
    assertThatThrownBy(() -> Pleach.open(devices, options -> options.listen("localhost:4001")))
        .hasMessageContaining("localhost:4001");
    Pleach.open(devices).close();
  }

  @Test
  void open_failsWithError_releasesFolder() {
    Ticker failing =
        () -> {
          throw new NoClassDefFoundError("missing");
        };
    assertThatThrownBy(
            () -> Pleach.open(devices, options -> options.offline().clocks(failing, () -> 0)))
        .hasStackTraceContaining("missing");
    Pleach.open(devices, PleachOptions.Builder::offline).close();
  }

  @Test
  void open_copyOfStoreFile_isNewDeviceWhoseEditsMerge() throws IOException {
    try (Pleach alice = open("alice")) {
      todos(alice).insertOne(Document.of("_id", 1).with("times", 0));
    }
    Files.createDirectory(devices.resolve("bob"));
    Files.copy(devices.resolve("alice/pleach.db"), devices.resolve("bob/pleach.db"));

    try (Pleach alice = open("alice");
        Pleach bob = open("bob")) {
      todos(alice).updateOne(Filter.all(), Update.inc("times", 1));
      todos(bob).updateOne(Filter.all(), Update.inc("times", 1));
      bob.join(alice.publicDatabase("garden").invite().link());

      await(todos(alice), Filter.eq("times", 2));
      await(todos(bob), Filter.eq("times", 2));
    }
  }

  /** Follows "Copying and restoring" in docs/how-to/operate/stores.md. */
  @Test
  void open_storeFileReplacedByOlderCopy_keepsAllWrites() throws IOException {
    Path file = devices.resolve("alice/pleach.db");
    Path copy = devices.resolve("copy.db");
    try (Pleach bob = open("bob")) {
      try (Pleach alice = open("alice")) {
        Members members = alice.privateDatabase("garden").members();
        todos(alice).insertOne(Document.of("_id", 1).with("times", 1));
        bob.join(members.invite(InviteTerms.of(Role.WRITE)).link())
            .setName("garden")
            .awaitCollection("todos", Duration.ofMinutes(1));
      }
      try (SqliteStore store = SqliteStore.open(file)) {
        store.copyTo(copy);
      }
      try (Pleach alice = open("alice")) {
        todos(alice).updateOne(Filter.all(), Update.inc("times", 10));
        bob.join(alice.findDatabase("garden").orElseThrow().invite().link());
        await(todos(bob), Filter.eq("times", 11));
      }
    }

    Files.copy(copy, file, StandardCopyOption.REPLACE_EXISTING);
    Files.deleteIfExists(devices.resolve("alice/pleach.db-wal"));

    try (Pleach alice = open("alice")) {
      assertThat(todos(alice).countDocuments(Filter.eq("times", 1))).isOne();
      todos(alice).updateOne(Filter.all(), Update.inc("times", 100));
      try (Pleach bob = open("bob")) {
        bob.join(alice.findDatabase("garden").orElseThrow().invite().link());
        await(todos(alice), Filter.eq("times", 111));
        await(todos(bob), Filter.eq("times", 111));
      }
    }
  }

  /** Follows the remedy for a copied folder in docs/how-to/open.md. */
  @Test
  void open_copiedFolderWithoutPeerKey_syncsAfterAnInvite() throws IOException {
    try (Pleach alice = open("alice")) {
      alice.privateDatabase("garden");
      todos(alice).insertOne(Document.of("_id", 1).with("times", 0));
    }
    Path original = devices.resolve("alice");
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.toList()) {
        Files.copy(file, devices.resolve("bob").resolve(original.relativize(file)));
      }
    }
    Files.delete(devices.resolve("bob/keys/peer.key"));

    try (Pleach alice = open("alice");
        Pleach bob = open("bob")) {
      bob.join(
              alice
                  .findDatabase("garden")
                  .orElseThrow()
                  .members()
                  .invite(InviteTerms.of(Role.WRITE))
                  .link())
          .awaitCollection("todos", Duration.ofMinutes(1));
      todos(alice).updateOne(Filter.all(), Update.inc("times", 1));
      await(todos(bob), Filter.eq("times", 1));
      todos(bob).updateOne(Filter.all(), Update.inc("times", 1));

      await(todos(alice), Filter.eq("times", 2));
    }
  }

  @Test
  void room_sameSecretAndConnectedPeers_syncs() {
    String secret = UUID.randomUUID().toString();
    try (Pleach alice = open("alice");
        Pleach bob = open("bob")) {
      alice.room(secret).createCollection("todos").insertOne(Document.of("_id", 1));
      bob.replica().addReplicator(alice.replica().listenAddresses().get(0));

      await(bob.room(secret).createCollection("todos"), Filter.eq("_id", 1));
    }
  }

  @Test
  void open_customAdapters_replaceDefaultsAndStayOpen() {
    KeyStore keys = InMemKeyStore.create();
    Transport transport = InMemNetwork.create().transport(keys.peerKey());
    try (Store store = InMemStore.create()) {
      try (Pleach pleach =
          Pleach.open(devices, options -> options.store(store).keys(keys).transport(transport))) {
        todos(pleach).insertOne(Document.of("_id", 1));
        assertThat(pleach.replica().canDial(new PeerAddress("/ip4/127.0.0.1/tcp/1"))).isFalse();
      }
      try (Pleach reopened = Pleach.open(PleachOptions.builder(store, keys).build())) {
        assertThat(todos(reopened).countDocuments(Filter.all())).isOne();
      }
    }
    assertThat(devices).isEmptyDirectory();
  }

  @Test
  void backup_doesNotReplaceTheStore() {
    try (Pleach pleach = open("a")) {
      assertThatThrownBy(() -> pleach.backup(devices.resolve("a/pleach.db")))
          .hasMessageContaining("is a store");
    }
  }

  @Test
  void offline_hasNoTransport() {
    try (Pleach pleach = Pleach.open(devices, options -> options.offline())) {
      assertThat(pleach.replica().listenAddresses()).isEmpty();
      assertThat(pleach.replica().canDial(new PeerAddress("/ip4/127.0.0.1/tcp/1"))).isFalse();
    }
  }

  @Test
  void open_nodeFolderWithoutRocksDbAdapter_throws() throws IOException {
    Files.createFile(Files.createDirectory(devices.resolve("store")).resolve("CURRENT"));

    assertThatThrownBy(() -> Pleach.open(devices)).hasMessageContaining("pleach-adapters-rocksdb");
    assertThat(devices.resolve("pleach.db")).doesNotExist();
  }

  @Test
  void open_fileInsteadOfFolder_throwsWithRemedy() throws IOException {
    Path file = Files.createFile(devices.resolve("mailed.db"));

    assertThatThrownBy(() -> Pleach.open(file)).hasMessageContainingAll("mailed.db", "pleach.db");
  }

  @Property(tries = 50)
  void port_anyKey_isBelowEphemeralRange(@ForAll @Size(32) byte[] seed) {
    assertThat(DeviceStarter.port(SigningKey.ofSeed(seed))).isBetween(20_000, 32_767);
  }
}
