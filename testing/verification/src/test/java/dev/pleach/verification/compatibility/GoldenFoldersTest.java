package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens each golden data folder as an application does, with the default adapters. */
@Tag("integration")
@Tag("long")
class GoldenFoldersTest {
  static List<String> archives() throws IOException {
    try (Stream<Path> files = Files.list(GoldenData.ARCHIVES)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".zip"))
          .map(name -> name.replace(".zip", ""))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("archives")
  void open_eachDevice_keepsItsDatabase(String archive, @TempDir Path folder) throws IOException {
    GoldenData.unpack(archive, folder);
    List<Path> devices;
    try (Stream<Path> entries = Files.list(folder)) {
      devices = entries.filter(entry -> Files.exists(entry.resolve("pleach.db"))).toList();
    }

    assertThat(devices).isNotEmpty();
    for (Path device : devices) {
      try (Pleach pleach = Pleach.open(device, PleachOptions.Builder::offline)) {
        assertThat(pleach.databaseCount() + pleach.pendingRemovals().size())
            .as("the databases of %s, including those that wait for their deletion", device)
            .isPositive();
      }
    }
  }
}
