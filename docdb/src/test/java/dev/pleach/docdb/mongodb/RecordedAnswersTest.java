package dev.pleach.docdb.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.bson.BsonArray;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the answers of Pleach with answers that were recorded from MongoDB 8.3.7. */
@Tag("long")
class RecordedAnswersTest {
  @Test
  void cases_onPleach_haveTheRecordedAnswers() throws IOException {
    var folder = new CaseFolder(CaseFolder.RESOURCES.resolve("shop"));
    List<JsonFields> cases = folder.readLines("cases.jsonl");
    List<JsonFields> answers = folder.readLines("answers.jsonl");
    assertThat(answers).hasSameSizeAs(cases);
    var report = new ComparisonReport("recorded");
    try (var pleach = new PleachRunner(folder.readData())) {
      for (int i = 0; i < cases.size(); i++) {
        JsonFields query = cases.get(i);
        assertThat(answers.get(i).string("name")).isEqualTo(query.string("name"));
        Answer recorded = Answer.of(BsonArray.parse(answers.get(i).json("result")));
        report.addCase(query, recorded, pleach.run(query));
      }
    }
    report.assertNoFailures();
  }
}
