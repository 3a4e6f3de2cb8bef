package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@link Value#NULL} is stored like any other value, and that a Java null is rejected.
 */
@NullUnmarked
@Tag("long")
class NullTest {
  @Test
  void valueNull_isStoredAndFound() {
    try (Node node = Node.isolated()) {
      Collection notes = node.pleach().createDatabase().createCollection("notes");
      notes.insertOne(Document.of("_id", 1).with("x", Value.NULL));
      assertThat(notes.find(Filter.eq("x", Value.NULL)).toList())
          .containsExactly(Document.parse("{\"_id\":1,\"x\":null}"));
    }
  }

  @Test
  void javaNull_passedAsAnyValue_throwsAndNamesRemedy() {
    try (Node node = Node.isolated()) {
      Collection notes = node.pleach().createDatabase().createCollection("notes");
      List<ThrowingCallable> calls =
          List.of(
              () -> Document.of("x", null),
              () -> Document.of(Collections.singletonMap("x", null)),
              () -> Document.of("y", Collections.singletonMap("x", null)),
              () -> Document.of("x", Arrays.asList(1, null)),
              () -> Document.EMPTY.with("x", null),
              () -> Document.builder().put("x", null),
              () -> Filter.eq("x", null),
              () -> Filter.ne("x", null),
              () -> Filter.gt("x", null),
              () -> Filter.gte("x", null),
              () -> Filter.lt("x", null),
              () -> Filter.lte("x", null),
              () -> Filter.in("x", 1, null),
              () -> Filter.in("x", (Object[]) null),
              () -> Filter.eq("x", Map.of("y", Arrays.asList(1, null))),
              () -> Update.set("x", null),
              () -> Update.push("x", null),
              () -> Update.inc("x", null),
              () -> notes.findById(null),
              () -> notes.findByIdAndUpdate(null, Update.inc("x", 1), Returned.AFTER),
              () -> notes.findByIdAndDelete(null),
              () -> notes.history(null),
              () -> notes.heads(null),
              () -> notes.at(null, List.of()),
              () -> notes.conflicts(null, "x"));
      for (int i = 0; i < calls.size(); i++) {
        assertThatThrownBy(calls.get(i))
            .as("call %s", i)
            .isInstanceOf(InvalidDocumentException.class)
            .hasMessageContaining("null; use Value.NULL");
      }
    }
  }
}
