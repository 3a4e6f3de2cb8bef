package dev.pleach.adapter.ipfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Digest;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests IPFS storage with devices that read each other's records through IPNS names. */
@Tag("integration")
class IpfsStorageTest {
  private static final byte[] BYTES = "hornbeam".getBytes(StandardCharsets.US_ASCII);
  private static IpfsNodeFixture node;

  @BeforeAll
  static void start() throws Exception {
    node = new IpfsNodeFixture();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** Writes a record, and returns after the record is published. */
  private static String write(String key, byte[] record, Optional<String> expectedVersion) {
    try (RemoteStorage device = node.open(key)) {
      return device.names().write("f/a", record, expectedVersion).orElseThrow();
    }
  }

  @Test
  void recordsOfAnotherDevice_areReadByItsName() {
    String version = write("alice", BYTES, Optional.empty());
    RemoteStorage bob = node.open("bob", node.nameOf("alice"));

    assertThat(bob.names().list("f")).isEqualTo(Map.of("f/a", version));
    NameSystem.Named read = bob.names().read("f/a").orElseThrow();
    assertThat(read.bytes()).isEqualTo(BYTES);
    assertThat(read.version()).isEqualTo(version);
    assertThat(bob.names().list("g")).isEmpty();

    String next = write("alice", new byte[1], Optional.of(version));
    assertThat(bob.names().list("f")).isEqualTo(Map.of("f/a", next));
    assertThat(bob.names().read("f/a").orElseThrow().bytes()).isEqualTo(new byte[1]);
  }

  /** This happens with a device and its copy that was restored from a backup. */
  @Test
  void list_sameRecordNameOnAnotherDevice_listsBothRecords() {
    write("carol", BYTES, Optional.empty());
    String name = node.nameOf("carol");
    write("dave", new byte[1], Optional.empty());
    RemoteStorage dave = node.open("dave", name);

    assertThat(dave.names().list("f")).containsOnlyKeys("f/a", "f/a (" + name + ")");
    assertThat(dave.names().read("f/a").orElseThrow().bytes()).isEqualTo(new byte[1]);
    assertThat(dave.names().read("f/a (" + name + ")").orElseThrow().bytes()).isEqualTo(BYTES);
  }

  @Test
  void list_followingOwnAndUnpublishedName_reportsTheOtherDeviceUntilItIsRead() {
    node.open("erin").names().list("f");
    String other = node.createKey("gina");
    NameSystem erin = node.open("erin", node.nameOf("erin"), other).names();
    erin.write("f/own", BYTES, Optional.empty());

    assertThat(erin.list("f")).containsOnlyKeys("f/own");
    assertThat(erin.unreachableWriters("f")).containsOnlyKeys(other);

    write("gina", BYTES, Optional.empty());
    assertThat(erin.list("g")).isEmpty();
    assertThat(erin.unreachableWriters("g")).isEmpty();
    assertThat(erin.unreachableWriters("f")).containsOnlyKeys(other);
    assertThat(erin.list("f")).containsOnlyKeys("f/own", "f/a");
    assertThat(erin.unreachableWriters("f")).isEmpty();
  }

  @Test
  void read_listedRecordCannotBeFetched_reportsItsWriter() throws Exception {
    try (FakeKuboServer kubo = new FakeKuboServer()) {
      String options = "?api=" + kubo.api();
      try (RemoteStorage writer = IpfsStorageProvider.open("ipfs:" + options, Duration.ZERO)) {
        kubo.loseBlock(writer.names().write("f/a", BYTES, Optional.empty()).orElseThrow());
      }
      String name = IpfsNodeFixture.nameOf(kubo.api(), "pleach");
      try (RemoteStorage reader =
          IpfsStorageProvider.open("ipfs:" + name + options + "&key=reader", Duration.ZERO)) {
        assertThat(reader.names().list("f")).containsOnlyKeys("f/a");

        assertThat(reader.names().read("f/a")).isEmpty();
        assertThat(reader.names().unreachableWriters("f")).containsOnlyKeys(name);
      }
    }
  }

  @Test
  @Tag("smoke")
  void put_storesRawBlockWithTheSameDigest() {
    Digest name = node.open("frank").contents().put(BYTES);

    assertThat(IpfsContentStore.cid(name))
        .isEqualTo("bafkreig4oesrkuy6jxcmeykst5xz6hgnforx77nc5ev22ty3pol3i57dfa");
  }

  @Test
  void has_missingContent_doesNotSearchTheNetwork() throws Exception {
    try (FakeKuboServer online = new FakeKuboServer();
        RemoteStorage storage =
            IpfsStorageProvider.open("ipfs:?api=" + online.api(), Duration.ZERO)) {
      assertThat(storage.contents().has(Digest.sha256(BYTES), BYTES.length)).isFalse();
      assertThat(online.searches()).isZero();
      assertThat(storage.contents().get(Digest.sha256(BYTES))).isEmpty();
      assertThat(online.searches()).isOne();
    }
  }

  @Test
  void list_nodeNotRunning_throwsWithUrlAndRemedy() {
    RemoteStorage storage = IpfsStorageProvider.open("ipfs:?api=http://127.0.0.1:1", Duration.ZERO);

    assertThatThrownBy(() -> storage.names().list("f"))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("http://127.0.0.1:1 cannot be reached")
        .hasMessageContaining("'ipfs daemon'");
  }
}
