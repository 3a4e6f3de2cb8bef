package dev.pleach.docdb.mongodb;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the answers of Pleach with the answers of a real MongoDB server.
 *
 * <p>The system property {@code pleach.mongodb.cases} names another {@link CaseFolder}. The system
 * property {@code pleach.mongodb.operators} is a regular expression that selects templates, and
 * {@code pleach.mongodb.mismatches} sets the number of reported mismatches per template.
 *
 * <p>The tests need MongoDB 8.3: the {@code mongod} that PLEACH_MONGOD names, or one on the PATH.
 * If micromamba exists, .ci/interop-setup installs MongoDB.
 */
@Tag("interop")
@Tag("extended")
class MongoInteropTest {
  private static MongoServer server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws IOException {
    Optional<Path> executable = MongoServer.findExecutable();
    if (executable.isPresent()) {
      server = MongoServer.start(executable.get(), folder);
    } else {
      System.out.println(MongoServer.SKIP_MESSAGE);
    }
  }

  @BeforeEach
  void requireServer() {
    assumeTrue(server != null, MongoServer.SKIP_MESSAGE);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  static Stream<CaseFolder> folders() {
    String configured = System.getProperty("pleach.mongodb.cases", "");
    return configured.isEmpty()
        ? Stream.of("shop", "rentals").map(CaseFolder.RESOURCES::resolve).map(CaseFolder::new)
        : Stream.of(new CaseFolder(Path.of(configured)));
  }

  @ParameterizedTest
  @MethodSource("folders")
  void cases_onBothDatabases_haveEqualAnswers(CaseFolder folder) throws IOException {
    JsonFields data = folder.readData();
    var report = new ComparisonReport(folder.name());
    var mongo =
        new MongoRunner(server.client().getDatabase("cases-" + folder.name().hashCode()), data);
    try (var pleach = new PleachRunner(data)) {
      for (JsonFields query : folder.readLines("cases.jsonl")) {
        report.addCase(query, mongo.run(query), pleach.run(query));
      }
    }
    report.assertNoFailures();
  }

  @Test
  void operators_withAllOperands_haveEqualResults() throws IOException {
    var matrix =
        new OperatorMatrix(Pattern.compile(System.getProperty("pleach.mongodb.operators", "")));
    var report = new ComparisonReport("operators");
    var mongo = new MongoRunner(server.client().getDatabase("operators"), matrix.data());
    try (var pleach = new PleachRunner(matrix.data())) {
      matrix.compare(mongo, pleach, report);
    }
    report.assertNoFailures();
  }
}
