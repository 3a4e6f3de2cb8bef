package dev.pleach.benchmark.scenario;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates documents of about 200 bytes of JSON, which are the same in every run. Word frequencies
 * are as skewed as in a natural language.
 */
public final class BulkDocuments {
  private static final List<String> WORDS = words();

  private BulkDocuments() {}

  /** Returns the id of the document with a number. */
  public static String id(int number) {
    return "person" + number;
  }

  /**
   * Generates documents.
   *
   * @param hasManyShapes whether field names and list lengths differ between the documents
   */
  public static List<Document> generate(int count, boolean hasManyShapes) {
    return IntStream.range(0, count).mapToObj(number -> person(number, hasManyShapes)).toList();
  }

  /** Generates a text with the given number of characters. */
  public static String prose(int length, int seed) {
    Random random = new Random(seed * 0x9e3779b97f4a7c15L);
    StringBuilder text = new StringBuilder();
    while (text.length() < length) {
      text.append(word(random.nextDouble())).append(' ');
    }
    return text.substring(0, length);
  }

  static long jsonBytes(List<Document> documents) {
    return documents.stream().mapToLong(document -> Json.write(document.toValue()).length()).sum();
  }

  private static Document person(int number, boolean hasManyShapes) {
    Random random = new Random(number * 0x9e3779b97f4a7c15L);
    List<String> words = random.doubles(11).mapToObj(BulkDocuments::word).toList();
    int tagsEnd = 2 + (hasManyShapes ? random.nextInt(6) : 2);
    List<Value> tags = words.subList(2, tagsEnd).stream().<Value>map(Value::of).toList();
    return Document.of("_id", id(number))
        .with("name", words.get(0) + " " + words.get(1))
        .with("email", words.get(0) + number + "@example.org")
        .with("age", 18 + random.nextInt(70))
        .with("city", WORDS.get(random.nextInt(500)))
        .with(hasManyShapes ? "has_" + words.get(10) : "active", random.nextBoolean())
        .with("tags", Value.of(tags))
        .with("note", String.join(" ", words.subList(tagsEnd, words.size())));
  }

  private static String word(double quantile) {
    return WORDS.get((int) Math.pow(WORDS.size(), quantile) - 1);
  }

  private static List<String> words() {
    Random random = new Random(1);
    return IntStream.range(0, 5_000)
        .mapToObj(
            _ ->
                random
                    .ints(2 + random.nextInt(8), 'a', 'z' + 1)
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining()))
        .toList();
  }
}
