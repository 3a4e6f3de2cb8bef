package dev.pleach.node.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the JVM options that {@code ./pleach} passes. The tests use a source tree that appears to
 * be built, and a stub {@code java} that prints its arguments.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag("integration")
class LauncherTest {
  private static final String SERIAL = "-XX:+UseSerialGC";

  @TempDir private Path tree;

  @BeforeEach
  void createStubBuild() throws IOException {
    for (String script : List.of("pleach", "packaging/dist/src/launcher/jvm.sh")) {
      Files.createDirectories(tree.resolve(script).getParent());
      Files.copy(Path.of(System.getProperty("pleach.root"), script), tree.resolve(script));
    }
    file("pom.xml", 1);
    file("node/target/pleach-built", 2);
    file("node/target/pleach-node.jar", 3);
    file("node/target/lib/bcprov-1.jar", 3);
    Files.setLastModifiedTime(tree.resolve("node/target/lib"), day(3));
    file("node/target/pleach.jsa", 4);
    Path java = Files.writeString(file("bin/java", 1), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void launcher_userSetsCollectorOrHeap_omitsDefaults() throws IOException {
    assertThat(options("-Dsome=thing")).contains(SERIAL, "-Xms32m");
    assertThat(options("-Xmx24m")).contains(SERIAL, "-Xmx24m").doesNotContain("-Xms32m");
    assertThat(options("@file")).contains("@file").doesNotContain(SERIAL, "-Xms32m");
    assertThat(options("-Xmx4g -XX:+UseG1GC")).contains("-XX:+UseG1GC").doesNotContain(SERIAL);
  }

  @Test
  void launcher_jarNewerThanClassArchive_omitsArchive() throws IOException {
    assertThat(options("")).anyMatch(option -> option.endsWith("pleach.jsa"));
    file("node/target/lib/bcprov-1.jar", 5);
    assertThat(options("")).contains("start").noneMatch(option -> option.endsWith("pleach.jsa"));
  }

  @Test
  void launcher_anotherBuildHasReplacedAJar_writesBothArchivesAgainOnce() throws IOException {
    file("node/target/pleach.jsa.classes", 4);
    file("node/target/pleach-client.jsa", 4);
    file("node/target/pleach-client.jsa.classes", 4);
    file("node/target/pleach-node.jar", 5);
    Files.writeString(
        tree.resolve("bin/java"),
        """
        #!/bin/sh
        for option; do
          case $option in -XX:SharedArchiveFile=*.new) echo dumped >"${option#*=}" ;; esac
          echo "$option"
        done
        """);
    Path archive = tree.resolve("node/target/pleach.jsa");

    assertThat(options("")).anyMatch(option -> option.endsWith("pleach.jsa"));
    FileTime written = Files.getLastModifiedTime(archive);
    assertThat(output("", "client", "status"))
        .anyMatch(option -> option.endsWith("pleach-client.jsa"));

    assertThat(archive).hasContent("dumped");
    assertThat(Files.getLastModifiedTime(archive)).isEqualTo(written);
  }

  @Test
  void launcher_pageDemo_buildsMissingWebAssembly() throws IOException {
    Path maven = Files.writeString(file("mvnw", 1), "#!/bin/sh\necho \"mvnw $*\"\nexit 1\n");
    assertThat(maven.toFile().setExecutable(true)).isTrue();
    assertThat(output("", "demo", "--page")).anyMatch(line -> line.contains("-pl browser"));
    assertThat(output("", "demo", "--data", "folder", "--page"))
        .anyMatch(line -> line.contains("-pl browser"));
    assertThat(output("", "demo", "--web")).noneMatch(line -> line.contains("-pl browser"));
  }

  private Path file(String name, int day) throws IOException {
    Path file = tree.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.setLastModifiedTime(Files.writeString(file, ""), day(day));
  }

  private static FileTime day(int number) {
    return FileTime.fromMillis(number * 86_400_000L);
  }

  private List<String> options(String userOptions) throws IOException {
    return output(userOptions, "start");
  }

  private List<String> output(String userOptions, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("bash", tree.resolve("pleach").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder launcher = new ProcessBuilder(command).redirectErrorStream(true);
    launcher.environment().keySet().retainAll(List.of("PATH"));
    launcher.environment().put("JAVA_HOME", tree.toString());
    launcher.environment().put("PLEACH_OPTS", userOptions);
    return new String(launcher.start().getInputStream().readAllBytes(), UTF_8).lines().toList();
  }
}
