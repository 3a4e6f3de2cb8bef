package dev.pleach.node.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the JVM options and the startup cache of {@code ./pleach}. The tests use a source tree that
 * appears to be built, and a stub {@code java} that prints its arguments. In a training run, the
 * stub writes its environment into the caches.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag("integration")
class LauncherTest {
  private static final String SERIAL = "-XX:+UseSerialGC";
  private static final Predicate<String> IS_CACHE = option -> option.startsWith("-XX:AOTCache=");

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
    script(
        "bin/java",
        """
        for last; do :; done
        case "$*" in
          *TrainingRun*)
            echo run >>"${0%/*}/trainings"
            [ ! -e "${0%/*}/fails" ] && env >"$last/node.aot" && env >"$last/client.aot" ;;
          *) printf '%s\\n' "$@" ;;
        esac
        """);
  }

  @Test
  void launcher_userSetsCollectorOrHeap_omitsDefaults() throws IOException {
    assertThat(options("-Dsome=thing")).contains(SERIAL, "-Xms32m");
    assertThat(options("-Xmx24m")).contains(SERIAL, "-Xmx24m").doesNotContain("-Xms32m");
    assertThat(options("@file")).contains("@file").doesNotContain(SERIAL, "-Xms32m");
    assertThat(options("-Xmx4g -XX:+UseG1GC")).contains("-XX:+UseG1GC").doesNotContain(SERIAL);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "without flock, each first start trains")
  void launcher_concurrentFirstStarts_trainOnceWithoutTheUsersEnvironment() throws IOException {
    List<Process> starts = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      starts.add(launcher("-Dsome=thing", "start").start());
    }

    for (Process start : starts) {
      assertThat(lines(start)).contains("-XX:+UseCompactObjectHeaders", "start");
    }
    assertThat(cache(options(""))).content().doesNotContain("PLEACH_");
    assertThat(cache(output("", "client", "status"))).hasFileName("client.aot");
    assertThat(tree.resolve("bin/trainings")).content().hasLineCount(1);
  }

  @Test
  void launcher_jarReplacedWithTheSameSizeAndTime_trainsAgain() throws IOException {
    Path stamp = cache(options("")).resolveSibling("stamp");

    // The time of a file advances in steps of several milliseconds.
    await()
        .until(
            () ->
                Files.getAttribute(file("node/target/lib/bcprov-1.jar", 3), "unix:ctime")
                        instanceof FileTime changed
                    && changed.compareTo(Files.getLastModifiedTime(stamp)) > 0);

    assertThat(cache(options(""))).exists();
    assertThat(tree.resolve("bin/trainings")).content().hasLineCount(2);
  }

  @Test
  void launcher_newerCacheOfOtherJars_isNotUsed() throws IOException {
    Path foreign = cache(options(""));
    Files.writeString(tree.resolve("node/target/pleach-node.jar"), "another program");
    Files.setLastModifiedTime(foreign.resolveSibling("stamp"), day(100_000));

    assertThat(cache(options(""))).exists().isNotEqualTo(foreign);
    assertThat(foreign).doesNotExist();
  }

  @Test
  void launcher_trainingFails_runsWithoutCacheAndDoesNotTrainAgain() throws IOException {
    file("bin/fails", 1);

    assertThat(options("")).isEqualTo(options("")).contains("start").noneMatch(IS_CACHE);
    assertThat(tree.resolve("bin/trainings")).content().hasLineCount(1);
  }

  /**
   * A real JVM runs a small program here, because only a real JVM can reject a cache or options.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"", "-Xshare:off", "-XX:DumpLoadedClassList=/dev/null", "-XX:AOTMode=off"})
  void launcher_unusableCache_printsOnlyTheOutputOfTheProgram(String userOptions)
      throws IOException {
    Path classes = Path.of(System.getProperty("pleach.root"), "node/target/test-classes");
    String main = Program.class.getName();
    String jar = tree.resolve("node/target/pleach-node.jar").toString();
    String[] create = {"cfe", jar, main, "-C", classes + "", main.replace('.', '/') + ".class"};
    assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, create))
        .isZero();
    Files.write(cache(options("")), new byte[1 << 20]);
    ProcessBuilder launcher = launcher(userOptions, "start");
    launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));

    assertThat(lines(launcher.start())).containsExactly("start");
  }

  /** Prints its argument. */
  static final class Program {
    private Program() {}

    static void main(String[] arguments) {
      System.out.println(arguments[0]);
    }
  }

  @Test
  void launcher_pageDemo_buildsMissingWebAssembly() throws IOException {
    script("mvnw", "echo \"mvnw $*\"; exit 1");
    assertThat(output("", "demo", "--page")).anyMatch(line -> line.contains("-pl browser"));
    assertThat(output("", "demo", "--data", "folder", "--page"))
        .anyMatch(line -> line.contains("-pl browser"));
    assertThat(output("", "demo", "--web")).noneMatch(line -> line.contains("-pl browser"));
  }

  private void script(String name, String commands) throws IOException {
    Path script = Files.writeString(file(name, 1), "#!/bin/sh\n" + commands);
    assertThat(script.toFile().setExecutable(true)).isTrue();
  }

  private static Path cache(List<String> options) {
    return Path.of(options.stream().filter(IS_CACHE).findFirst().orElseThrow().split("=", 2)[1]);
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
    return lines(launcher(userOptions, arguments).start());
  }

  private static List<String> lines(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
  }

  private ProcessBuilder launcher(String userOptions, String... arguments) {
    List<String> command = new ArrayList<>(List.of("bash", tree.resolve("pleach").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder launcher = new ProcessBuilder(command).redirectErrorStream(true);
    launcher.environment().keySet().retainAll(List.of("PATH"));
    launcher.environment().put("JAVA_HOME", tree.toString());
    launcher.environment().put("PLEACH_OPTS", userOptions);
    return launcher;
  }
}
