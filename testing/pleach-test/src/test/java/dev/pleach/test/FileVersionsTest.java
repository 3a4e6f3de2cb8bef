package dev.pleach.test;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Multibase;
import dev.pleach.dag.Value;
import dev.pleach.dag.car.internal.CarWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidArchiveException;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that every reader of a file or link accepts the earlier versions, and asks for an upgrade
 * if the version is higher. The build a2c60a867 has written the golden files. They contain a public
 * and a private database, each with the same note.
 */
class FileVersionsTest {
  private static final DatabaseId PUBLIC =
      DatabaseId.parse("pleach1ahiapxxzitetiemzm7opmbakp2muskbutenc4i3xoakd7w3xp6xqs");
  private static final DatabaseId PRIVATE =
      DatabaseId.parse("pleach1aipk4ihyeit73yonhhhjbgcolnup3s4n72sguci4nnzrukbjf2wny");
  private static final Document NOTE = Document.of("_id", "note", "text", "hello");
  private static final String PREFIX = "pleach:";

  private final TestNetwork network = TestNetwork.of(1);
  private final Pleach pleach = network.device("ann").pleach();
  private final Random random = new Random(1);

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void restore_earlierArchive_showsTheDocumentsAndNames() throws IOException {
    pleach.restore(new ByteArrayInputStream(golden("backup-2.car")));

    for (Database database : List.of(pleach.database(PUBLIC), pleach.database(PRIVATE))) {
      assertThat(database.collection("notes").find().toList()).containsExactly(NOTE);
      assertThat(database.name()).contains(database.id().isPrivate() ? "closed" : "open");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"export-1.car", "saved.pld1", "checkpoint.plc1"})
  void load_earlierFile_showsTheDocument(String file) throws IOException {
    for (LocalDocument document :
        List.of(load(golden(file)), LocalDocument.loadTrusted(golden(file), random::nextBytes))) {
      assertThat(document.read().string(Path.of("text"))).contains("hello");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"export-1.car", "saved.pld1"})
  void importDocument_earlierFile_storesTheDocument(String file) throws IOException {
    Collection notes = pleach.joinDatabase(PUBLIC).createCollection("notes");

    assertThat(notes.importDocument(golden(file))).isTrue();

    assertThat(notes.find().toList()).containsExactly(NOTE);
  }

  @Test
  void parse_earlierLinks_haveTheirDatabasesAndKinds() throws IOException {
    List<Invite> invites = earlierLinks().stream().map(Invite::parse).toList();

    assertThat(invites).map(Invite::database).containsExactly(PUBLIC, PRIVATE, PRIVATE);
    assertThat(invites)
        .map(invite -> invite.secret().map(InviteSecret::kind))
        .containsExactly(
            Optional.empty(),
            Optional.of(InviteSecret.Kind.RECOVERY),
            Optional.of(InviteSecret.Kind.INVITE_TO_RECOVERABLE));
    assertThat(invites).allMatch(invite -> Invite.parse(invite.link()).equals(invite));
  }

  @Test
  void parse_laterLinks_asksForAnUpgrade() throws IOException {
    for (String link : earlierLinks()) {
      ByteBuffer bytes = ByteBuffer.wrap(Multibase.parseBase32(link.substring(PREFIX.length())));
      bytes.put(0, (byte) (0x30 | bytes.get(0)));
      int end = bytes.limit() - Integer.BYTES;
      CRC32 checksum = new CRC32();
      checksum.update(bytes.array(), 0, end);
      bytes.order(ByteOrder.LITTLE_ENDIAN).putInt(end, (int) checksum.getValue());

      assertAsksForUpgrade(() -> Invite.parse(PREFIX + Multibase.base32(bytes.array())));
    }
  }

  @Test
  void read_laterArchive_asksForAnUpgradeAndStoresNothing() throws IOException {
    byte[] manifest =
        DagCbor.encode(Value.of(Map.of("kind", Value.of("pleach"), "version", Value.of(4))));
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    Cid root = Cid.ofDagCbor(manifest);
    CarWriter.begin(archive, List.of(root)).add(root, manifest);

    assertThatThrownBy(() -> pleach.restore(new ByteArrayInputStream(archive.toByteArray())))
        .isInstanceOf(InvalidArchiveException.class)
        .hasMessageEndingWith("upgrade Pleach on this device");
    assertThat(pleach.databases()).isEmpty();
    assertAllReadersAskForUpgrade(archive.toByteArray());
  }

  @Test
  void read_laterSavedDocument_asksForAnUpgrade() throws IOException {
    byte[] saved = load(golden("saved.pld1")).save();
    assertThat(new String(saved, 2, 4, US_ASCII)).isEqualTo("pld2");
    saved[5]++;

    assertAllReadersAskForUpgrade(saved);
  }

  /** The fourth byte is the version of the file, and the fifth is the layout of the state. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void read_laterCheckpoint_asksForAnUpgrade(int offset) throws IOException {
    byte[] checkpoint = load(golden("saved.pld1")).saveCheckpoint();
    assertThat(new String(checkpoint, 0, 4, US_ASCII)).isEqualTo("plc2");
    checkpoint[offset]++;
    int end = checkpoint.length - 32;
    System.arraycopy(Digest.sha256(Arrays.copyOf(checkpoint, end)).bytes(), 0, checkpoint, end, 32);

    assertLocalReadersAskForUpgrade(checkpoint);
  }

  private void assertAllReadersAskForUpgrade(byte[] file) throws IOException {
    assertLocalReadersAskForUpgrade(file);
    Collection notes = pleach.joinDatabase(PUBLIC).createCollection("notes");
    assertThatThrownBy(() -> notes.importDocument(file))
        .isInstanceOf(InvalidArchiveException.class)
        .hasMessageEndingWith("upgrade Pleach on this device");
    assertThat(notes.countDocuments()).isZero();
  }

  private void assertLocalReadersAskForUpgrade(byte[] file) throws IOException {
    LocalDocument document = load(golden("saved.pld1"));
    assertAsksForUpgrade(() -> load(file));
    assertAsksForUpgrade(() -> LocalDocument.loadTrusted(file, random::nextBytes));
    assertAsksForUpgrade(() -> document.apply(file));
    assertAsksForUpgrade(() -> document.applyAll(List.of(file)));
  }

  private static void assertAsksForUpgrade(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a later version of Pleach")
        .hasMessageEndingWith("upgrade Pleach on this device");
  }

  private LocalDocument load(byte[] file) {
    return LocalDocument.load(file, random::nextBytes);
  }

  private static List<String> earlierLinks() throws IOException {
    return new String(golden("links.txt"), US_ASCII).lines().toList();
  }

  private static byte[] golden(String name) throws IOException {
    try (InputStream in =
        FileVersionsTest.class.getResourceAsStream("/golden/earlier-files/" + name)) {
      return in.readAllBytes();
    }
  }
}
