package dev.pleach.docdb.internal.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.PackageAccess;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.query.TextIndex;
import dev.pleach.docdb.internal.store.MetadataRecords;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the matches of a full-text search, and that a search with a text index finds the same
 * documents as a full scan.
 */
class WordSearchTest {
  /** Matches the characters that may be inside a word. Roman numerals and ℹ are signs. */
  private static final Pattern WORD_PART =
      Pattern.compile("[\\p{L}\\p{Nd}\\p{Nl}\\p{Mn}\\p{Mc}₀-₉\\xAD\\x{200C}\\x{200D}&&[^ℹⅠ-ⅿ]]");

  private static final List<String> WORDS =
      List.of(
          "wall", "walls", "wa", "roof", "東", "京", "都", "x".repeat(70) + "a", "x".repeat(70) + "b");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Die Straße, am CAFÉ | cafe STRASSE | true
          Łódź Ærø İzmir | lodz aero izmir | true
          ΟΔΌΣ Ёлка | οδος елка | true
          مُحَمَّد | محمد | true
          किताब | कताब | false
          Ｗｉ－Ｆｉ | wi-fi | true
          damp wall | wall roof | false
          damp wall | wal | false
          damp wall | wal* | true
          damp wall | "wall damp" | false
          damp, wall | "damp wa* | true
          damp wall | wall -damp | false
          damp wall | -roof | false
          damp wall | * | false
          東京都のiPhone修理 | 京都 iphone 修 | true
          東京都 | 東都 | false
          ｶﾞﾗｽ | ガラス | true
          ガラス | カラス | false
          Hedgex™ shears | "hedgex shears" | true
          Hedgex™ shears | Hedgex™ | true
          as the survey¹ shows | "survey shows" | true
          as the surveyᵃ shows | survey | true
          invoice №4471 | 4471 | true
          ①prune ②water | prune 2 | true
          ①② | 12 | false
          ℹ️Note | note | true
          a 1½ inch pipe | 11 | false
          a 1½ inch pipe | "1 1/2 inch" | true
          10² | 102 | false
          50 m² | m2 | true
          50 m2 | m² | true
          50㎡ | 50 m² | true
          50 m³ | m² | false
          H₂O C₆H₁₂O₆ | h2o c6h12o6 | true
          CO₂ | co | false
          oﬃce ⓒⓐⓕⓔ 1ª ⅩⅢ | office cafe 1a xiii | true
          ｶﾞﾗｽ | カラス | false
          학교에서 | 학교 | true
          """)
  void text_example_matchesOrNot(String text, String search, boolean isFound) {
    assertThat(Filter.text(search).matches(Document.of("a", List.of(Document.of("b", text)))))
        .isEqualTo(isFound);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void text_everyCodePoint_separatesWordsOrMatchesItsPlainForm() {
    WordSearch neighbours = WordSearch.parse("left right 47 11");
    for (int codePoint = 0; codePoint <= Character.MAX_CODE_POINT; codePoint++) {
      if (Character.getType(codePoint) == Character.SURROGATE) {
        continue;
      }
      String character = Character.toString(codePoint);
      String word = "left" + character + "right";
      Value document = Document.of("a", word + " 47" + character + "11").toValue();
      boolean isWordPart = WORD_PART.matcher(character).matches();
      WordSearch search =
          isWordPart
              ? WordSearch.parse(Normalizer.normalize(word, Normalizer.Form.NFKC))
              : neighbours;
      assertThat(search.matches(document) && WordSearch.parse(word).matches(document))
          .as("U+%04X", codePoint)
          .isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Wall | wall | 1.1
          wall. | wall | 1.0
          damp wall | wall wall -roof | 0.75
          wall to wall carpet | wall | 1.125
          wall;damp wall;roof | wall | 1.85
          damp wall | "damp wall" | 1.5
          wall to walls carpet | wal* | 1.125
          Hedgex™ shears | hedgex | 0.75
          北京 | 北京 | 1.1
          北京南京 | 北京 | 0.75
          """)
  void score_example_followsTheFormula(String strings, String search, double expected) {
    Value document = Document.of("_id", "wall", "a", List.of(strings.split(";", -1))).toValue();
    assertThat(WordSearch.parse(search).score(document)).isCloseTo(expected, within(1e-12));
  }

  private static List<String> randomWords(Random random, int max) {
    return Stream.generate(() -> WORDS.get(random.nextInt(WORDS.size())))
        .limit(1 + random.nextInt(max))
        .toList();
  }

  private static Document randomNote(Random random, int id) {
    return Document.of(
        "_id", id, "title", String.join(" ", randomWords(random, 6)), "n", id % 5, "other", "wall");
  }

  @Test
  @Tag("long")
  void find_randomNotesAndSearches_equalsFullScan() {
    Random random = new Random(1);
    try (Node node = Node.isolated()) {
      Collection notes = ApiBridge.createDatabase(node.pleach()).createCollection("notes");
      notes.insertMany(IntStream.range(0, 100).mapToObj(i -> randomNote(random, i)).toList());
      notes.createIndex(Index.text("title"));
      notes.createIndex(Index.ascending("n"));
      IntStream.range(80, 120)
          .forEach(
              i ->
                  notes.replaceOne(
                      Filter.eq("_id", i), randomNote(random, i), UpdateOptions.upsert()));
      notes.deleteMany(Filter.lt("_id", 10));
      List<Document> all = notes.find().toList();
      for (int i = 0; i < 400; i++) {
        String phrase = String.join(" ", randomWords(random, 3));
        String word = randomWords(random, 1).get(0);
        boolean isPrefix = random.nextBoolean();
        boolean isWordRequired = random.nextBoolean();
        int max = random.nextInt(6);
        String search =
            '"' + phrase + (isPrefix ? "*\" " : "\" ") + (isWordRequired ? "" : "-") + word;
        Find find = notes.find(Filter.and(Filter.text(search), Filter.lte("n", max)));
        assertThat(find.explain().index()).contains(Index.text("title"));
        assertThat(find.toList())
            .as(search)
            .isEqualTo(
                all.stream()
                    .filter(one -> one.int64("n").orElseThrow() <= max)
                    .filter(one -> paddedTitle(one).contains(" " + phrase + (isPrefix ? "" : " ")))
                    .filter(one -> paddedTitle(one).contains(" " + word + " ") == isWordRequired)
                    .toList());
      }
    }
  }

  @Test
  @Tag("long")
  void stream_anotherThreadEditsOtherWords_returnsTheSnapshot() {
    try (Node node = Node.isolated()) {
      Collection notes = ApiBridge.createDatabase(node.pleach()).createCollection("notes");
      notes.createIndex(Index.text("title"));
      List<Document> all =
          IntStream.range(0, 600)
              .mapToObj(i -> Document.of("_id", i, "title", i < 300 ? "damp wall" : "roof"))
              .toList();
      notes.insertMany(all);
      List<Document> found = new ArrayList<>();
      try (Stream<Document> walls = notes.find(Filter.text("wall")).stream()) {
        walls.forEach(
            note -> {
              if (found.isEmpty()) {
                CompletableFuture.runAsync(
                        () ->
                            notes.updateMany(
                                Filter.lt("_id", 400), Update.set("title", "dry wall")))
                    .join();
              }
              found.add(note);
            });
      }
      assertThat(found).containsExactlyInAnyOrderElementsOf(all.subList(0, 300));
      assertThat(notes.countDocuments(Filter.text("dry wall"))).isEqualTo(400);
      assertThat(notes.countDocuments(Filter.text("damp"))).isZero();
    }
  }

  private static String paddedTitle(Document note) {
    return " " + note.text("title").orElseThrow() + " ";
  }

  @Test
  void textIndex_survivesRestart_andDefinesSearchedFieldsForAllFilters() {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Collection defects = database.createCollection("defects");
      defects.insertOne(Document.of("_id", 1, "title", "Damp wall"));
      defects.insertOne(Document.of("_id", 2, "room", "damp wall"));
      assertThat(defects.countDocuments(Filter.text("damp"))).isEqualTo(2);
      defects.createIndex(Index.ascending("title"));
      defects.createIndex(Index.text("title", "notes"));
      List<Document> found = defects.find(Filter.text("damp wal*")).limit(20).toList();
      assertThat(found).hasSize(1);
      String indexesKey = MetadataRecords.indexes(PackageAccess.local(defects).scope().id());
      byte[] record =
          node.pleach().replica().state(indexesKey).toCompletableFuture().join().orElseThrow();
      assertThat(MetadataRecords.indexes(indexesKey, record))
          .containsExactly(Index.ascending("title"));

      Collection reopened = node.restart().database(database.id()).collection("defects");
      assertThat(reopened.indexes().stream().map(IndexStatus::index))
          .containsExactlyInAnyOrder(Index.ascending("title"), Index.text("title", "notes"));
      assertThatThrownBy(() -> reopened.createIndex(Index.text("room")))
          .hasMessageContaining("one text index");
      assertThat(reopened.dropIndex(Index.text("room"))).isFalse();
      Filter withoutDamp =
          Filter.parse(Document.parse("{\"$nor\": [{\"$text\": {\"$search\": \"damp\"}}]}"));
      assertThat(reopened.deleteMany(withoutDamp).deletedCount()).isEqualTo(1);
      assertThat(reopened.deletedIds(withoutDamp)).containsExactly(Value.of(2L));
      assertThat(reopened.dropIndex(Index.text("title", "notes"))).isTrue();
      assertThat(node.restart().database(database.id()).collection("defects").indexes()).hasSize(1);
    }
  }

  @Test
  void find_broadPrefixesAndDocumentOverWordLimit_findsAllMatches() {
    try (Node node = Node.isolated()) {
      Collection notes = ApiBridge.createDatabase(node.pleach()).createCollection("notes");
      notes.createIndex(Index.text("title"));
      notes.insertOne(Document.of("title", numberedWords("w", TextIndex.WORDS_MAX + 1)));
      notes.insertOne(
          Document.of("title", numberedWords("w", 3_000) + " " + numberedWords("v", 3_000)));
      assertThat(notes.countDocuments(Filter.text("w7"))).isEqualTo(2);
      assertThat(notes.countDocuments(Filter.text("w* v*"))).isEqualTo(1);
    }
  }

  private static String numberedWords(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).collect(Collectors.joining(" "));
  }

  @Test
  void text_tooLongOrWithOptions_throws() {
    assertThatThrownBy(() -> Filter.text("a".repeat(WordSearch.CHARS_MAX + 1)))
        .hasMessageContaining("at most 1024");
    assertThatThrownBy(
            () ->
                Filter.parse(Document.of("$text", Document.of("$search", "a", "$language", "de"))))
        .hasMessageContaining("$language");
  }
}
