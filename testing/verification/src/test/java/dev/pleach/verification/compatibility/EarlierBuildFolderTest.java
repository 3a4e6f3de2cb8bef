package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.compatibility.PhotoProgram.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that earlier builds can read a folder that the current build has repaired. */
@Tag("integration")
@Tag("extended")
class EarlierBuildFolderTest {
  private static final String ALBUM = "album";

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(names = {"RECENT", "SINGLE_REMOVAL"})
  void join_unreadableRecordsHavePlaceholders_completes(Build build) throws IOException {
    String database;
    try (PhotoPeer lost = start(Build.CURRENT, "lost")) {
      database = lost.createDatabase(false, ALBUM);
      lost.request("insert", ALBUM, "letter");
      assertThat(lost.request("sync")).isEqualTo("COMPLETE");
    }
    List<Path> recordsOfLostDevice = records();
    try (PhotoPeer remaining = start(Build.CURRENT, "remaining")) {
      join(remaining, database);
      for (Path record : recordsOfLostDevice) {
        Files.write(record, new byte[0]);
      }
      remaining.awaitResponse("COMPLETE", "sync");
    }
    assertThat(records()).anyMatch(record -> record.toString().endsWith("-placeholder"));

    try (PhotoPeer next = start(build, "next")) {
      join(next, database);
    }
  }

  private static void join(PhotoPeer peer, String database) throws IOException {
    peer.request("joinWithoutPeers", database);
    peer.request("awaitCollection", ALBUM);
    peer.awaitDocument(ALBUM, "letter");
    peer.awaitResponse("COMPLETE", "sync");
  }

  private List<Path> records() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("shared/records"))) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  private PhotoPeer start(Build build, String name) throws IOException {
    PhotoPeer peer = new PhotoPeer(build, folder.resolve(name), Storage.ON_DEMAND);
    peer.request("syncThrough", folder.resolve("shared").toString());
    return peer;
  }
}
