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

/** Runs the commands of the section "A class archive" in docs/how-to/deploy.md, as printed. */
@Tag("integration")
@Tag("extended")
class ClassArchiveTest {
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
    String home = System.getenv("JAVA25_HOME");
    assumeTrue(home != null, "JAVA25_HOME does not name a JDK");
    assertCommandsArchivePleach(home, "app-1.0.aot");
  }

  private static void assertCommandsArchivePleach(String home, String file) throws Exception {
    List<String> commands =
        Files.readAllLines(Path.of(System.getProperty("pleach.root"), "docs/how-to/deploy.md"))
            .stream()
            .filter(line -> line.startsWith("java ") && line.contains(file))
            .toList();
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
