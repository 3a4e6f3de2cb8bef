package dev.pleach.test.year;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Problem;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Changes a till without telling the ledger, and expects the checks to report the change. */
class ChecksTest {
  private static final Plan ONE_DAY = new Plan(Application.TILLS, 1, 1, 1);
  private static final Filter PRODUCT = Filter.eq("_id", "product19");

  private static Report runWith(Consumer<TillApp> change) {
    Findings findings =
        ONE_DAY.run(
            world ->
                new TillYear(world) {
                  @Override
                  void spendDay() {
                    change.accept(devices.all().get(0).app);
                  }
                });
    return new Report(List.of(findings));
  }

  private static Collection stock(TillApp app) {
    return app.database().collection("stock");
  }

  private static Arguments change(String name, Symptom symptom, Consumer<TillApp> change) {
    return Arguments.of(Named.of(name, change), symptom);
  }

  static Stream<Arguments> changes() {
    return Stream.of(
        change("delete", Symptom.DOCUMENT_MISSING, app -> stock(app).deleteOne(PRODUCT)),
        change(
            "increment",
            Symptom.WRONG_VALUE,
            app -> stock(app).updateOne(PRODUCT, Update.inc("count", 1))),
        change(
            "insert",
            Symptom.WRONG_QUERY_RESULT,
            app -> stock(app).insertOne(Document.of("_id", "unknown"))),
        change(
            "problem",
            Symptom.NEEDLESS_PROBLEM,
            app -> app.problems.add(Problem.of(Problem.Kind.STORE_FAILED, "without a full disk"))));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void run_unrecordedChange_failsWithTheCommand(Consumer<TillApp> change, Symptom symptom) {
    Report report = runWith(change);

    assertThat(report.unknownFailures())
        .singleElement()
        .asString()
        .contains(ONE_DAY.command(), symptom.description);
    assertThat(report.table()).containsPattern(symptom.description + " +NEW");
  }

  @Test
  void run_withoutChange_findsNothing() {
    assertThat(runWith(app -> {}).runs().get(0).cases()).isEmpty();
  }
}
