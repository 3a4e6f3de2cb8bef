package dev.pleach.verification.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Loads every vector that docs/spec/conformance.md describes. */
class ConformanceVectorsTest {
  private static final Value NO_MARKS = Value.of(Map.of());

  @TestFactory
  List<DynamicTest> load_everyVector_hasTheExpectedResult() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    try (var files = Files.list(Repository.root().resolve("testing/conformance/vectors"))) {
      for (var file : files.sorted().toList()) {
        for (JsonNode vector : DagJson.parse(Files.readString(file))) {
          String name = file.getFileName() + ", " + vector.required("name").asText();
          tests.add(dynamicTest(name, () -> check(name, vector)));
        }
      }
    }
    assertThat(tests).isNotEmpty();
    return tests;
  }

  private static void check(String name, JsonNode vector) {
    byte[] file = Base64.getDecoder().decode(vector.required("file").asText());
    if (vector.path("refused").asBoolean()) {
      assertThatIllegalArgumentException().as(name).isThrownBy(() -> load(file));
      return;
    }
    DocumentSnapshot snapshot = load(file);
    assertThat(snapshot.toValue()).as(name).isEqualTo(DagJson.toValue(vector.required("value")));

    Map<String, Value> conflicts = new HashMap<>();
    Map<String, Value> spans = new HashMap<>();
    for (String field : entries(snapshot.toValue()).keySet()) {
      List<Value> values = snapshot.conflicts(Path.of(field));
      if (values.size() > 1) {
        conflicts.put(field, Value.of(values));
      }
      List<Value> own = snapshot.spans(Path.of(field)).orElse(List.of());
      if (own.stream().anyMatch(span -> !marks(span).equals(NO_MARKS))) {
        spans.put(field, Value.of(own.stream().map(ConformanceVectorsTest::toPair).toList()));
      }
    }
    assertThat(Value.of(conflicts)).as(name).isEqualTo(DagJson.toValue(vector.path("conflicts")));
    assertThat(Value.of(spans)).as(name).isEqualTo(DagJson.toValue(vector.path("spans")));
    if (vector.has("state")) {
      byte[] state = DagCbor.encode(DagJson.toValue(vector.required("state")));
      assertThat(snapshot.canonicalBytes()).as(name).isEqualTo(state);
    }
  }

  private static DocumentSnapshot load(byte[] file) {
    return LocalDocument.load(file, new Random(1)::nextBytes).read();
  }

  /** Converts a span of the API to its number of code points and its marks. */
  private static Value toPair(Value span) {
    String text = ((Value.Text) entries(span).getOrDefault("insert", Value.of(""))).value();
    return Value.of(List.of(Value.of(text.codePoints().count()), marks(span)));
  }

  private static Value marks(Value span) {
    return entries(span).getOrDefault("attributes", NO_MARKS);
  }

  private static Map<String, Value> entries(Value map) {
    return ((Value.MapValue) map).entries();
  }
}
