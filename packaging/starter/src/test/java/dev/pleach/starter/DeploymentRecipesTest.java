package dev.pleach.starter;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/how-to/deploy.md for class archives and secrets, as printed. */
@Tag("integration")
@Tag("extended")
class DeploymentRecipesTest {
  @TempDir private static Path folder;

  /** The packaged application. */
  public static final class Application {
    private Application() {}

    public static void main(String[] arguments) {
      try (Pleach pleach = Pleach.open(Path.of(System.getProperty("data")))) {
        Collection todos = pleach.privateDatabase("garden").createCollection("todos");
        todos.insertOne(Document.of("title", "water the hedge"));
        System.out.println("todos: " + todos.countDocuments());
      }
    }
  }

  @BeforeAll
  static void buildFatJar() throws IOException {
    Path content = folder.resolve("content");
    String libraries = Files.readString(Path.of("target/runtime-classpath")).strip();
    for (String entry : libraries.split(File.pathSeparator, -1)) {
      if (Files.isDirectory(Path.of(entry))) {
        copy(Path.of(entry), content);
      } else {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(entry))) {
          copy(jar.getPath("/"), content);
        }
      }
    }
    copy(Path.of("target/classes"), content);
    String main = Application.class.getName();
    copy(Path.of("target/test-classes/dev"), content.resolve("dev"));
    String jar = folder.resolve("app.jar").toString();
    ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
    assertThat(tool.run(System.out, System.err, "c0fe", jar, main, "-C", content.toString(), "."))
        .isZero();
  }

  /** Merges the service files, and omits the other metadata, which includes the signatures. */
  private static void copy(Path source, Path target) throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = source.relativize(file).toString().replace(File.separatorChar, '/');
        boolean isMetadata = name.startsWith("META-INF/") || name.equals("module-info.class");
        if (!isMetadata || name.startsWith("META-INF/services/")) {
          Files.createDirectories(target.resolve(name).getParent());
          Files.write(target.resolve(name), Files.readAllBytes(file), CREATE, APPEND);
        }
      }
    }
  }

  @Test
  void archive_printedCommands_loadPleachFromTheArchive() throws Exception {
    assertCommandsArchivePleach(System.getProperty("java.home"), "app.jsa");
  }

  @Test
  void aotCache_printedCommands_loadPleachFromTheCache() throws Exception {
    assumeTrue(Runtime.version().feature() >= 25, "the ahead-of-time cache needs JDK 25");
    assertCommandsArchivePleach(System.getProperty("java.home"), "app-1.0.aot");
  }

  @Test
  void keyFromSecret_withoutRoot_startsOnlyAfterThePrintedInitCommand() throws Exception {
    assumeTrue(
        System.getProperty("user.name").equals("root") && Files.exists(Path.of("/usr/bin/setpriv")),
        "changing the user needs root and setpriv");
    String start =
        Path.of(System.getProperty("java.home"), "bin", "java")
            + " -Dpleach.listen=/ip4/127.0.0.1/tcp/0 -Ddata=$volume -jar app.jar";
    String init =
        guide().stream()
            .filter(line -> line.strip().startsWith("command: ["))
            .map(line -> line.replaceAll(".*\\[|]|,", "").replace("/var/lib/pleach", "$volume"))
            .findFirst()
            .orElseThrow();
    assertThat(shell("chmod a+rX . app.jar; volume=original; " + start)).contains("todos: 1");
    String asUser = "; setpriv --reuid=10001 --regid=10001 --clear-groups ";
    // The kubelet applies fsGroup. The runtime creates the mount point and its parent as root.
    String create = "; install -d -g 10001 -m 2775 $volume";
    String mount = "; install -D -g 10001 -m 440 original/keys/peer.key $volume/keys/peer.key";

    assertThat(shell("volume=without" + create + mount + asUser + start))
        .contains("no permission to create files in the folder " + folder.resolve("without/keys"));
    assertThat(shell("volume=with" + create + asUser + init + mount + asUser + start))
        .contains("todos: 1");
    assertThat(folder.resolve("with/keys/peer.key"))
        .hasSameBinaryContentAs(folder.resolve("original/keys/peer.key"));
  }

  private static String shell(String script) throws IOException {
    Process process =
        new ProcessBuilder("sh", "-c", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static List<String> guide() throws IOException {
    return Files.readAllLines(Path.of(System.getProperty("pleach.root"), "docs/how-to/deploy.md"));
  }

  private static void assertCommandsArchivePleach(String home, String file) throws Exception {
    List<String> commands =
        guide().stream().filter(line -> line.startsWith("java ") && line.contains(file)).toList();
    assertThat(commands).hasSize(2);

    assertThat(run(home, commands.get(0), "-Ddata=training-" + file)).contains("todos: 1");
    String output = run(home, commands.get(1), "-Ddata=data-" + file, "-Xlog:class+load:file=log");

    assertThat(output).contains("todos: 1");
    assertThat(Files.readAllLines(folder.resolve("log")))
        .filteredOn(
            line -> line.matches(".* (dev.pleach.docdb.Pleach|\\S+.rfc8032.Ed25519) source: .*"))
        .hasSize(2)
        .allMatch(line -> line.contains("shared objects file"));
  }

  private static String run(String home, String printed, String... options) throws Exception {
    List<String> command = new ArrayList<>(List.of(printed.split(" ", -1)));
    command.set(0, Path.of(home, "bin", "java").toString());
    command.addAll(1, List.of(options));
    command.add(1, "-Dpleach.listen=/ip4/127.0.0.1/tcp/0");
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor()).as("the exit status of %s", command).isZero();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
