package dev.pleach.benchmark.subscription;

import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes the jobs of 100 workers, and verifies collections against the writes. Not thread-safe. */
final class Jobs {
  private static final int WORKERS = 100;
  private static final int BATCH_SIZE = 1_000;
  private static final String SUBSCRIBER = "w0";

  /** Selects the jobs of one worker. */
  static final Filter MINE = Filter.eq("who", SUBSCRIBER);

  private final int count;
  private final Random random = new Random(1);

  /** The other jobs follow from their numbers, and so need no memory. */
  private final Map<Integer, Document> changed = new HashMap<>();

  Jobs(int count) {
    this.count = count;
  }

  private Document job(int number) {
    Document job = changed.get(number);
    return job != null
        ? job
        : Document.of("_id", "j" + number, "who", "w" + number % WORKERS, "open", true)
            .with("day", number)
            .with("text", letters(new Random(number), 300));
  }

  private static String letters(Random random, int length) {
    StringBuilder text = new StringBuilder();
    while (text.length() < length) {
      text.append((char) ('a' + random.nextInt(26)));
    }
    return text.toString();
  }

  void insertInto(Collection collection) {
    for (int first = 0; first < count; first += BATCH_SIZE) {
      int end = Math.min(count, first + BATCH_SIZE);
      collection.insertMany(IntStream.range(first, end).mapToObj(this::job).toList());
    }
  }

  /** Changes a random job. One change in four assigns the job to a random worker. */
  void changeOne(Collection collection) {
    int number = random.nextInt(count);
    boolean isAssignment = random.nextInt(4) == 0;
    String field = isAssignment ? "who" : "note";
    String value = isAssignment ? "w" + random.nextInt(WORKERS) : letters(random, 30);
    collection.updateOne(Filter.eq("_id", "j" + number), Update.set(field, value));
    changed.put(number, job(number).with(field, value));
  }

  /** Throws unless a collection has exactly the current jobs that a filter selects. */
  void verify(String device, Collection collection, Filter filter) {
    long missing = IntStream.range(0, count).mapToObj(this::job).filter(filter::matches).count();
    try (Stream<Document> documents = collection.find().stream()) {
      for (Iterator<Document> each = documents.iterator(); each.hasNext(); ) {
        Document found = each.next();
        String id = found.text("_id").orElseThrow();
        if (!filter.matches(found) || !found.equals(job(Integer.parseInt(id.substring(1))))) {
          throw new CheckFailedException(device + ": the job " + id + " is outdated or unwanted");
        }
        missing--;
      }
    }
    if (missing != 0) {
      throw new CheckFailedException(device + ": " + missing + " jobs are missing");
    }
  }
}
