package dev.pleach.starter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import dev.pleach.replica.ScopeMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the thief of a data directory finds no one-time key after the link was added. */
@Tag("integration")
class OneTimeKeyOnDiskTest {
  @TempDir private Path directory;

  @Test
  void addRecoveryLink_defaultStore_removesTheKeyFromAllFiles() throws IOException {
    byte[] seed;
    try (Pleach pleach = Pleach.open(directory)) {
      Database database = pleach.privateDatabase("notes");
      String record = "one-time-key/" + ScopeMembership.memberLog(database.id()).scopeId().hex();
      seed = pleach.replica().state(record).toCompletableFuture().join().orElseThrow();
    }
    assertThat(filesWith(seed)).isNotEmpty();

    try (Pleach pleach = Pleach.open(directory)) {
      pleach.privateDatabase("notes").members().addRecoveryLink(_ -> {});
    }

    assertThat(filesWith(seed)).isEmpty();
  }

  private List<Path> filesWith(byte[] secret) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(new String(secret, ISO_8859_1))) {
          found.add(file);
        }
      }
    }
    return found;
  }
}
