package dev.pleach.browser.check;

import dev.pleach.browser.engine.PageEngine;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.dag.history.internal.bytes.RawDeflate;
import dev.pleach.docdb.Document;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Makes seeded random engine calls and records their results, so that runtimes can be compared. The
 * calls exercise filters, updates, sorting, indexes and value formatting, where a class library can
 * silently be wrong. Every runtime must produce the same results.
 */
public final class RandomCalls {
  private static final String COLLECTION = "random";
  private static final int IDS = 40;

  private static final List<String> WORDS =
      List.of(
          "hedge",
          "Hedge",
          "egg",
          "eggs",
          "\u00e9t\u00e9",
          "ETE",
          "\u732b",
          "\ud83c\udf31",
          "",
          "a b");

  private static final List<String> SORTS =
      List.of("{\"n\": 1}", "{\"n\": -1, \"_id\": 1}", "{\"word\": 1}", "{\"deep.x\": -1}");

  private final PageEngine engine;
  private final Document target;
  private final StringBuilder transcript = new StringBuilder();
  private long random;

  private RandomCalls(PageEngine engine, int seed) {
    this.engine = engine;
    this.random = (seed + 1) * 0x9E3779B97F4A7C15L;
    String address = DatabaseId.of(new byte[32]).address();
    callEngine("join", Document.of("invite", address));
    this.target = Document.of("database", address, "collection", COLLECTION);
    callEngine("createCollection", target);
  }

  /** Makes the calls for a seed, and returns one line for each call with its result. */
  public static String generate(PageEngine engine, int seed, int calls) {
    RandomCalls generator = new RandomCalls(engine, seed);
    for (int i = 0; i < calls; i++) {
      generator.next();
    }
    generator.deflateRepetitions();
    return generator.transcript.toString();
  }

  private int nextInt(int limit) {
    random ^= random << 13;
    random ^= random >>> 7;
    random ^= random << 17;
    return (int) ((random >>> 33) % limit);
  }

  private <T> T oneOf(List<T> all) {
    return all.get(nextInt(all.size()));
  }

  private void call(String name, Document arguments) {
    transcript.append(name).append(' ').append(arguments.toJson()).append(" -> ");
    Document allArguments = arguments;
    for (String field : target.fields().keySet()) {
      allArguments = allArguments.with(field, target.fields().get(field));
    }
    transcript.append(callEngine(name, allArguments));
    transcript.append('\n');
  }

  private String callEngine(String name, Document arguments) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    engine.call(
        name,
        arguments.toJson(),
        (result, failure, message) ->
            answer.complete(failure.isEmpty() ? result : failure + ": " + message));
    return answer.join();
  }

  private void next() {
    switch (nextInt(13)) {
      case 0, 1, 2 -> call("insert", Document.of("documents", List.of(document(), document())));
      case 3, 4 ->
          call("update", Document.of("filter", filter(), "update", update(), "many", true));
      case 5 ->
          call(
              "update",
              Document.of(
                  "filter", Document.of("_id", nextInt(IDS)), "update", update(), "upsert", true));
      case 6 -> call("delete", Document.of("filter", filter()));
      case 7 -> call("distinct", Document.of("path", "word", "filter", filter()));
      case 8 -> call("count", Document.of("filter", filter()));
      case 9 -> call(nextInt(2) == 0 ? "createIndex" : "dropIndex", Document.of("paths", paths()));
      case 10 ->
          call(
              nextInt(2) == 0 ? "erase" : "purgeHistory",
              Document.of("filter", nextInt(2) == 0 ? filter() : Document.of("_id", nextInt(IDS))));
      default ->
          call(
              "find",
              Document.of(
                  "filter", filter(), "sort", oneOf(SORTS), "skip", nextInt(4), "limit", 30));
    }
  }

  /**
   * Checks that data which compresses better than a peer accepts can still be inflated. Deflate
   * implementations may differ, so the compressed bytes are not compared.
   */
  private void deflateRepetitions() {
    for (int length : new int[] {0, 1, 4_000, 100_000, 3_000_000}) {
      for (int period : new int[] {1, 7}) {
        byte[] raw = new byte[length];
        for (int i = 0; i < length; i++) {
          raw[i] = (byte) (i % period);
        }
        byte[] inflated = RawDeflate.inflate(RawDeflate.deflate(raw, -1), length, length);
        transcript
            .append("deflate ")
            .append(length)
            .append(" -> ")
            .append(Arrays.equals(raw, inflated));
        transcript.append('\n');
      }
    }
  }

  private List<String> paths() {
    return nextInt(2) == 0 ? List.of("n") : List.of("word", "deep.x");
  }

  private Document document() {
    return Document.of(
        "_id",
        nextInt(IDS),
        "n",
        number(),
        "word",
        oneOf(WORDS),
        "deep",
        Document.of("x", number()));
  }

  private Value number() {
    return switch (nextInt(4)) {
      case 0 -> Value.of(nextInt(10));
      case 1 -> Value.of(nextInt(1_000) / 8.0);
      case 2 -> Value.of(random / 3.0);
      default -> Value.of(random);
    };
  }

  private Document filter() {
    return switch (nextInt(8)) {
      case 0 -> Document.of("_id", nextInt(IDS));
      case 1 -> Document.of("n", Document.of("$gte", number()));
      case 2 -> Document.of("word", Document.of("$regex", "^" + oneOf(WORDS), "$options", "i"));
      case 3 -> Document.of("word", Document.of("$in", List.of(oneOf(WORDS), oneOf(WORDS))));
      case 4 -> Document.of("deep.x", Document.of("$lt", number()));
      case 5 -> Document.of("$or", List.of(Document.of("n", number()), Document.of("list", 1)));
      case 6 -> Document.of("list", Document.of("$exists", nextInt(2) == 0));
      default -> Document.EMPTY;
    };
  }

  private Document update() {
    List<Document> all = new ArrayList<>();
    all.add(Document.of("$inc", Document.of("n", nextInt(9))));
    all.add(Document.of("$mul", Document.of("n", 0.5)));
    all.add(Document.of("$set", Document.of("deep.x", number(), "word", oneOf(WORDS))));
    all.add(Document.of("$push", Document.of("list", nextInt(3))));
    all.add(Document.of("$addToSet", Document.of("list", nextInt(3))));
    all.add(Document.of("$pull", Document.of("list", nextInt(3))));
    all.add(Document.of("$unset", Document.of("deep", "")));
    all.add(Document.of("$max", Document.of("n", number())));
    all.add(Document.of("$editText", Document.of("word", oneOf(WORDS))));
    return oneOf(all);
  }
}
