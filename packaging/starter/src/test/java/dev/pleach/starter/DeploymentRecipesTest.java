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
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/how-to/deploy.md for the ahead-of-time cache and for secrets, as
 * printed.
 */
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
    Files.writeString(folder.resolve("manifest"), "Enable-Native-Access: ALL-UNNAMED\n");
    String main = Application.class.getName();
    copy(Path.of("target/test-classes/dev"), content.resolve("dev"));
    assertThat(shell("jar c0fme app.jar manifest '" + main + "' -C content .")).isEmpty();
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
  void aotCache_printedCommands_useTheCacheOnlyForItsJar() throws IOException {
    List<String> recipe =
        guide().stream().dropWhile(line -> !line.startsWith("cache=")).limit(4).toList();
    String java =
        "java() { command java -Dpleach.listen=/ip4/127.0.0.1/tcp/0 -Ddata=data"
            + " -Xlog:class+load:file=log::filecount=0 \"$@\"; }\n";

    assertThat(shell(java + String.join("\n", recipe)))
        .containsSubsequence("todos: 1", "todos: 2")
        .doesNotContain("WARNING", "[warning]", "[error]");
    assertThat(loadedClasses()).hasSize(2).allMatch(line -> line.contains("shared objects file"));

    String start = String.join("\n", recipe.get(0), recipe.get(1), recipe.get(3));
    assertThat(shell(java + "jar uf app.jar manifest\n" + start)).contains("todos: 3");
    assertThat(loadedClasses()).hasSize(2).allMatch(line -> line.endsWith("app.jar"));
  }

  private static List<String> loadedClasses() throws IOException {
    return Files.readAllLines(folder.resolve("log")).stream()
        .filter(
            line -> line.matches(".* (dev.pleach.docdb.Pleach|\\S+.rfc8032.Ed25519) source: .*"))
        .toList();
  }

  @Test
  void keyFromSecret_withoutRoot_startsOnlyAfterThePrintedInitCommand() throws Exception {
    assumeTrue(
        System.getProperty("user.name").equals("root") && Files.exists(Path.of("/usr/bin/setpriv")),
        "changing the user needs root and setpriv");
    String start = "java -Dpleach.listen=/ip4/127.0.0.1/tcp/0 -Ddata=$volume -jar app.jar";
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
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", script).directory(folder.toFile()).redirectErrorStream(true);
    Path programs = Path.of(System.getProperty("java.home"), "bin");
    shell.environment().put("PATH", programs + File.pathSeparator + System.getenv("PATH"));
    Process process = shell.start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static List<String> guide() throws IOException {
    return Files.readAllLines(Path.of(System.getProperty("pleach.root"), "docs/how-to/deploy.md"));
  }
}
