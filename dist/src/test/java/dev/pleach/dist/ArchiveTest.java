package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The archive of this system, in a folder with a space, called through a link, without Java. */
@Tag("dist")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ArchiveTest {
  @TempDir private Path folder;
  private Node.Launcher pleach;

  @BeforeEach
  void unpack() throws IOException {
    Built.skipUnless(!Built.here().isWindows(), "the tests know only the launcher for sh");
    Path archive = Built.one("pleach-*-" + Built.here().label() + ".tar.gz");
    Path home = Files.createDirectory(folder.resolve("my programs"));
    Built.run("tar", "-xzf", archive, "-C", home, "--strip-components=1");
    Path link = folder.resolve("pleach");
    Files.createSymbolicLink(link, Path.of("my programs/bin/pleach"));
    pleach = Node.withoutJava(link, folder);
  }

  @Test
  void aNode_keepsWhatWasWritten_alsoWithKeptClasses() throws IOException {
    try (Node node = start(pleach)) {
      node.writesAndReads();
      node.endsWellOnSigtermTo(node.handle());
    }
    Built.run(pleach.with(List.of("--keep-classes")));
    Path loaded = folder.resolve("loaded");
    Node.Launcher telling =
        arguments -> {
          ProcessBuilder builder = pleach.with(arguments);
          builder.environment().put("PLEACH_OPTS", "-Xlog:class+load:file=" + loaded);
          return builder;
        };
    try (Node node = start(telling)) {
      node.hasWhatWasWritten();
    }
    // Java 17 keeps only those of the boot class path if the folder has a space in its name.
    assertThat(Files.readAllLines(loaded))
        .filteredOn(line -> line.contains(" java.lang.Object "))
        .singleElement(STRING)
        .endsWith("source: shared objects file");
  }

  @Test
  void sqlite_encodingsOfFiles_andTheOrderOfALanguage_areThere() throws IOException {
    Path plants = folder.resolve("plants.csv");
    Files.writeString(plants, "name\nÄpfel\nZucker\n", Charset.forName("x-MacRoman"));
    try (Node node = start(pleach, "--store", "sqlite")) {
      node.writesAndReads();
      node.client("doc", "import", "todos", plants.toString(), "--encoding", "x-MacRoman");
      assertThat(node.client("doc", "find", "todos", "--sort", "name", "--collation", "de"))
          .containsSubsequence("Äpfel", "Zucker");
      assertThat(node.client("doc", "find", "todos", "--sort", "name", "--collation", "sv"))
          .containsSubsequence("Zucker", "Äpfel");
    }
  }

  private Node start(Node.Launcher launcher, String... more) throws IOException {
    List<String> start = new ArrayList<>(List.of("start", "--data", folder + "/my data"));
    start.addAll(List.of(more));
    return new Node(launcher, start, folder.resolve("log"));
  }
}
