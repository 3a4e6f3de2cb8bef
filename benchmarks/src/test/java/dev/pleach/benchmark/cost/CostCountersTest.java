package dev.pleach.benchmark.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code benchmarks/costs.txt} has the current costs, and that the benchmarks page shows
 * the values of that file. With {@code -Dpleach.costs.write}, the test updates both files instead.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CostCountersTest {
  private static final String UPDATE_COMMAND =
      "./mvnw -pl benchmarks -am test -Dtest=CostCountersTest -Dpleach.costs.write";
  private static final boolean IS_UPDATING = System.getProperty("pleach.costs.write") != null;
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));
  private static final Path FILE = ROOT.resolve("benchmarks/costs.txt");
  private static final Path PAGE = ROOT.resolve("docs/reference/benchmarks.md");

  /** The heap determines the sizes of caches, and the C2 compiler would remove allocations. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms256m",
          "-Xmx1g",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:ActiveProcessorCount=2",
          "-Dpleach.listen=/ip4/127.0.0.1/tcp/0");

  @TempDir private Path folder;

  @Test
  @Order(1)
  @Tag("long")
  @Tag("integration")
  void costs_measuredAgain_matchTheFile() throws Exception {
    runJava(CostScenarios.class.getName(), "costs.txt");
    Costs measured = read(folder.resolve("costs.txt"));
    countLoadedClasses(measured);
    if (Runtime.version().feature() != 25 || !OS.LINUX.isCurrentOs()) {
      System.out.println("Allocation and loaded classes are checked only with JDK 25 on Linux.");
      measured.copyPlatformValues(read(FILE));
    }
    if (IS_UPDATING) {
      Files.writeString(FILE, measured.format());
    }

    List<String> differences = measured.differencesFrom(read(FILE));
    assertThat(differences)
        .withFailMessage(
            "These costs have changed:%n  %s%nIf the change is intended, run:%n  %s",
            String.join("\n  ", differences), UPDATE_COMMAND)
        .isEmpty();
  }

  @Test
  @Order(2)
  void page_generatedTables_matchTheFile() throws IOException {
    String expected = CostTables.update(readPage(), read(FILE));
    if (IS_UPDATING) {
      Files.writeString(PAGE, expected);
    }

    assertThat(readPage())
        .withFailMessage("%s differs from %s. Run:%n  %s", PAGE, FILE, UPDATE_COMMAND)
        .isEqualTo(expected);
  }

  @Test
  @Tag("soak")
  void chats_fullSize_meetTheirGoals() throws Exception {
    runJava(ChatScenarios.class.getName());
    System.out.println(Files.readString(folder.resolve("output.log")));
  }

  @Test
  @Tag("long")
  @Tag("integration")
  @Tag("extended")
  void host_amongManyTenants_worksAsAmongFew() throws Exception {
    runJava("-Dpleach.signatures.remembered=10000", TenantScenarios.class.getName());
    System.out.println(Files.readString(folder.resolve("output.log")));
  }

  private void countLoadedClasses(Costs costs) throws Exception {
    runJava(
        "-Djava.io.tmpdir=" + folder,
        "-Xlog:class+load:file=classes.log:none",
        FirstWrite.class.getName(),
        "data");
    // The JVM generates classes for method handles unless the class archive of the JDK has them.
    // Background threads load about 2 % of the other classes, before or after the write.
    long classes =
        Files.readAllLines(folder.resolve("classes.log")).stream()
            .filter(line -> !line.startsWith("java.lang.invoke."))
            .count();
    costs.add(Counter.CLASSES, "until the first write", "count", classes);
  }

  /** Runs a new JVM in the test's folder, so that the options of this JVM affect no counter. */
  private void runJava(String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(arguments));
    Path output = folder.resolve("output.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(builder.environment()::remove);
    Process process = builder.start();
    try {
      int status = process.waitFor();
      assertThat(status).as("the exit status after: %s", Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  private static Costs read(Path file) throws IOException {
    return Costs.parse(Files.readString(file));
  }

  private static String readPage() throws IOException {
    return Files.readString(PAGE).replace("\r\n", "\n");
  }
}
