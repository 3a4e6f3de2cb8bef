package dev.pleach.verification.modules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.verification.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links {@code examples/first}, which requires {@code dev.pleach}, and runs the linked image. */
@Tag("integration")
@Tag("extended")
class JlinkTest {
  private static final Path JDK = Path.of(System.getProperty("java.home"));
  private static final String LISTEN_ON_LOOPBACK = "-Dpleach.listen=/ip4/127.0.0.1/tcp/0";

  @TempDir Path folder;

  @Test
  void linkedImage_runRepeatedly_keepsItsDocumentsAndUsesAnAotCache() throws Exception {
    Set<String> modules = new LinkedHashSet<>(List.of(folder.resolve("classes").toString()));
    for (String artifact : List.of("packaging/starter", "extensions/inspector")) {
      Path target = Repository.root().resolve(artifact).resolve("target");
      Path dependencies = target.resolve("runtime-classpath");
      assumeTrue(Files.exists(dependencies), "the package phase has not run");
      modules.add(target.resolve("classes").toString());
      modules.addAll(List.of(Files.readString(dependencies).strip().split(File.pathSeparator)));
    }
    String modulePath = String.join(File.pathSeparator, modules);
    Path sources = Repository.root().resolve("examples/first/src/main/java");

    run(
        JDK.resolve("bin/javac").toString(),
        "--module-path=" + modulePath,
        "-d",
        "classes",
        sources.resolve("module-info.java").toString(),
        sources.resolve("first/Main.java").toString());
    run(
        JDK.resolve("bin/jlink").toString(),
        "--module-path=" + modulePath,
        "--add-modules=first",
        "--ignore-signing-information",
        "--add-options=--enable-native-access=org.xerial.sqlitejdbc",
        "--output=image");

    assertThat(runImage()).contains("todos: 1");
    assertThat(runImage()).contains("todos: 2");
    assertPrintedCommandsUseAotCache();
  }

  /** Runs the commands for an image of the section "An ahead-of-time cache", as printed. */
  private void assertPrintedCommandsUseAotCache() throws IOException, InterruptedException {
    String script =
        Files.readAllLines(Repository.root().resolve("docs/how-to/deploy.md")).stream()
            .filter(line -> line.startsWith("options=") || line.startsWith("image/bin/java "))
            .collect(Collectors.joining("\n"));
    String options = LISTEN_ON_LOOPBACK + " -Xlog:class+load:file=log";
    run("sh", "-ec", "export JDK_JAVA_OPTIONS='" + options + "'\n" + script);
    assertThat(Files.readString(folder.resolve("log")))
        .contains("dev.pleach.docdb.Pleach source: shared objects file");
  }

  private String runImage() throws IOException, InterruptedException {
    return run(
        folder.resolve("image/bin/java").toString(),
        LISTEN_ON_LOOPBACK,
        "--module=first/first.Main");
  }

  private String run(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s printed: %s", command[0], output).isZero();
    if (!command[0].endsWith("jlink")) { // jlink reports the removed signature of Bouncy Castle.
      assertThat(output).doesNotContain("WARNING", "[warning]", "[error]");
    }
    return output;
  }
}
