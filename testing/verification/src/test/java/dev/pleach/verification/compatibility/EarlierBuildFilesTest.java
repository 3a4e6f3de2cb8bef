package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.LocalDocument;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.test.TestNetwork;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the earlier build refuses every file and link of the current build. That build would
 * ignore unknown ops, and would show other documents.
 */
@Tag("integration")
@Tag("long")
class EarlierBuildFilesTest {
  @TempDir private Path folder;

  @Test
  void read_filesAndLinksOfTheCurrentBuild_areRefused() throws IOException {
    try (PeerProcess earlier = new PeerProcess(Build.EARLIER, OfflineProgram.class);
        TestNetwork network = TestNetwork.of(1)) {
      Pleach writer = network.device("writer").pleach();
      Database database = writer.publicDatabase("open");
      Collection notes = database.createCollection("notes");
      notes.insertOne(Document.of("_id", "note", "text", "hello"));
      ByteArrayOutputStream backup = new ByteArrayOutputStream();
      database.backup(backup);

      assertThat(read(earlier, "readBackup", backup.toByteArray()))
          .contains("version is 3, must be 1..2");
      for (String link : links(writer, database)) {
        assertThat(read(earlier, "readLink", link.getBytes(UTF_8)))
            .contains("made by a later version of Pleach");
      }
      assertThat(request(earlier, "countDatabases", "")).isEqualTo("0");

      request(earlier, "join", database.address());
      byte[] export = notes.exportDocument("note");
      LocalDocument local = LocalDocument.load(export, new Random(1)::nextBytes);
      byte[] updates = local.updatesSince(local.version());
      for (byte[] file : List.of(export, local.save(), updates, local.saveCheckpoint())) {
        for (String reader : List.of("readImport", "readLoad", "readTrusted", "readApply")) {
          assertThat(read(earlier, reader, file))
              .as(reader)
              .containsPattern(
                  "^refused: .*(version is 3|another format|unexpected NULL|not a CAR archive)");
        }
      }
      assertThat(request(earlier, "ids", "")).isEqualTo("[]");
    }
  }

  private static List<String> links(Pleach writer, Database open) {
    List<String> links = new ArrayList<>(List.of(open.invite().link()));
    Database recoverable =
        writer.privateDatabase("home", DatabaseOptions.defaults().withRecoveryLink(links::add));
    for (Database database : List.of(recoverable, writer.privateDatabase("work"))) {
      links.add(database.members().invite(InviteTerms.of(Role.WRITE)).link());
    }
    return links;
  }

  private String read(PeerProcess earlier, String reader, byte[] bytes) throws IOException {
    return request(earlier, reader, Files.write(folder.resolve("file"), bytes).toString());
  }

  private String request(PeerProcess earlier, String command, String argument) throws IOException {
    return earlier.request(command, folder.resolve("reader").toString(), argument);
  }
}
