package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.WellFormedText;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;

/** Tests that a string which was cut inside an emoji is stored with U+FFFD. */
class CutTextTest {
  private static final String CUT = "Party 🎉".substring(0, 7);
  private static final String STORED = "Party " + (char) 0xFFFD;

  record Note(String id, String title, Map<String, List<String>> tags) {}

  @Property
  void wellFormedText_replacesExactlyTheUnpairedSurrogates(
      @ForAll @Chars({'a', 0xD83C, 0xDF89}) String text) {
    int[] expected =
        text.codePoints()
            .map(one -> Character.getType(one) == Character.SURROGATE ? 0xFFFD : one)
            .toArray();
    assertThat(WellFormedText.of(text)).isEqualTo(new String(expected, 0, expected.length));
  }

  @Property
  void json_withEscapes_givesTheSameStringAsJava(
      @ForAll @Chars({'u', '\\', 0xD83C, 0xDF89}) String text) {
    StringBuilder escaped = new StringBuilder();
    text.chars()
        .forEach(
            unit ->
                escaped.append(
                    unit == 'u' ? "ud83c" : unit == '\\' ? "\\\\" : "\\u%04X".formatted(unit)));
    assertThat(Json.parse("\"" + escaped + "\""))
        .isEqualTo(Value.of(WellFormedText.of(text.replace("u", "ud83c"))));
  }

  @Example
  void json_storesValuesAndNamesWithTheReplacement() {
    assertThat(Document.parse("{\"Party \\ud83c\": \"" + CUT + "\"}"))
        .isEqualTo(Document.of(STORED, STORED));
  }

  @Example
  void twoNamesThatBecomeEqual_areRejected() {
    assertThatThrownBy(() -> Document.parse("{\"\\ud83c\": 1, \"\\ud83d\": 2}"))
        .isInstanceOf(InvalidJsonException.class)
        .hasMessageContaining("Duplicate");
    assertThatThrownBy(() -> Document.of("a", Map.of("\ud83c", 1, "\ud83d", 2)))
        .isInstanceOf(InvalidDocumentException.class);
  }

  @Example
  void writesAndQueries_useTheSameStoredString() {
    try (Node node = Node.isolated()) {
      Collection documents = node.pleach().createDatabase().createCollection("notes");
      TypedCollection<Note> notes = documents.as(Mapping.of(Note.class));
      notes.insertOne(new Note(CUT, CUT, Map.of(CUT, List.of(CUT))));
      notes.updateOne(
          Filter.and(
              Filter.eq("title", CUT),
              Filter.in("tags." + CUT, List.of(CUT)),
              Filter.regex("title", CUT),
              Filter.text(CUT)),
          Update.combine(Update.push("tags." + CUT, CUT), Update.editText("title", 0, 0, CUT)));

      assertThat(notes.findById(CUT))
          .hasValue(new Note(STORED, STORED + STORED, Map.of(STORED, List.of(STORED, STORED))));
    }
  }
}
