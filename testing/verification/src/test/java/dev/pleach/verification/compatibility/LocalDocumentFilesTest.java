package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.LocalDocument;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges the files of a local document with other processes. */
@Tag("integration")
class LocalDocumentFilesTest {
  private static final dev.pleach.crdt.Path TEXT = dev.pleach.crdt.Path.of("text");

  /**
   * Loads the first file and applies the second, types a character, and writes the new updates to
   * the second file.
   */
  private static final String PROGRAM =
      """
      import dev.pleach.crdt.*;
      import java.nio.file.Files;
      import java.nio.file.Paths;

      public class Peer {
        public static void main(String[] files) throws Exception {
          var document = LocalDocument.load(Files.readAllBytes(Paths.get(files[0])), bytes -> {});
          document.apply(Files.readAllBytes(Paths.get(files[1])));
          int length = document.read().text(Path.of("text")).orElseThrow().length();
          byte[] version = document.version();
          document.edit(editor -> editor.insertText(Path.of("text"), length, "!" + length));
          Files.write(Paths.get(files[1]), document.updatesSince(version));
        }
      }
      """;

  @TempDir private Path folder;

  @Test
  void saveAndUpdates_afterACheckpoint_areReadByAnotherProcess() throws Exception {
    assertExchange(6_000, "-Xmx256m");
  }

  @Test
  void saveAndUpdates_afterApplyAll_areReadByAnotherProcess() throws Exception {
    Random random = new Random(1);
    LocalDocument typed = LocalDocument.create("note", random::nextBytes);
    List<byte[]> log = new ArrayList<>();
    typed.observeLocalUpdates(log::add);
    for (int i = 0; i < 1_100; i++) {
      typed.edit(editor -> editor.insertText(TEXT, 0, "x"));
    }
    Collections.shuffle(log, random);
    LocalDocument document = LocalDocument.create("note", random::nextBytes);

    assertThat(document.applyAll(log)).isTrue();

    assertExchange(document, 1_100, "-Xmx256m");
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void load_longStreamedText_fitsInto48Megabytes() throws Exception {
    assertExchange(260_000, "-Xmx48m");
  }

  private void assertExchange(int keystrokes, String heap) throws Exception {
    Random random = new Random(1);
    LocalDocument typed = LocalDocument.create("note", random::nextBytes);
    for (int i = 0; i < keystrokes; i++) {
      int index = i;
      typed.edit(editor -> editor.insertText(TEXT, index, "x"));
      typed.heads();
    }
    LocalDocument document = LocalDocument.loadTrusted(typed.saveCheckpoint(), random::nextBytes);
    assertExchange(document, keystrokes, heap);
  }

  private void assertExchange(LocalDocument document, int keystrokes, String heap)
      throws Exception {
    String classPath = Build.CURRENT.classPath();
    Files.write(folder.resolve("saved"), document.save());
    byte[] sent = document.heads();
    document.edit(editor -> editor.insertText(TEXT, 0, "y"));
    Path updates = Files.write(folder.resolve("updates"), document.updatesSince(sent));
    Path source = Files.writeString(folder.resolve("Peer.java"), PROGRAM);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
        .isZero();

    Process peer =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                heap,
                "-XX:+UseSerialGC",
                "-cp",
                folder + File.pathSeparator + classPath,
                "Peer",
                "saved",
                "updates")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();

    String output = new String(peer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(peer.waitFor()).as("%s", output).isZero();
    document.apply(Files.readAllBytes(updates));
    assertThat(document.read().string(TEXT))
        .contains("y" + "x".repeat(keystrokes) + "!" + (keystrokes + 1));
  }
}
