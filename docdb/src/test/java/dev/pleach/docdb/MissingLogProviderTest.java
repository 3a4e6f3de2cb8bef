package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.member.Role;
import dev.pleach.replica.Problem;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the exceptions of listeners in a process whose SLF4J has no provider. */
@Tag("long")
class MissingLogProviderTest {
  private static final List<String> LISTENERS =
      List.of("changes", "query", "sync state", "members", "problems");

  @Test
  void listeners_throw_areVisibleOnStandardError() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                System.getProperty("jdk.module.path", "")
                    + File.pathSeparator
                    + System.getProperty("java.class.path"),
                MissingLogProviderTest.class.getName())
            .redirectErrorStream(true)
            .start();

    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
    LISTENERS.forEach(listener -> assertThat(output).contains("a bug in " + listener));
  }

  public static void main(String[] args) {
    List<String> calls = new CopyOnWriteArrayList<>();
    Consumer<String> fail =
        listener -> {
          calls.add(listener);
          throw new IllegalStateException("a bug in " + listener);
        };
    try (Node node = Node.isolated()) {
      Pleach pleach = node.pleach();
      Database database = pleach.privateDatabase("garden");
      Collection todos = database.createCollection("todos");
      todos.watch(event -> fail.accept("changes"));
      todos.find().watch((documents, changes) -> fail.accept("query"));
      database.watchSyncState(state -> fail.accept("sync state"));
      database.members().watch(() -> fail.accept("members"));
      pleach.watchProblems(problem -> fail.accept("problems"));
      // The second call of a listener follows the report of its first exception.
      await()
          .atMost(Duration.ofMinutes(2))
          .dontCatchUncaughtExceptions()
          .until(
              () -> {
                todos.insertOne(Document.of("title", "water the hedge"));
                database.members().invite(InviteTerms.of(Role.READ));
                pleach
                    .replica()
                    .internal()
                    .reportProblem(Problem.of(Problem.Kind.MISSED, "a problem"));
                return LISTENERS.stream().allMatch(one -> Collections.frequency(calls, one) >= 2);
              });
    }
  }
}
