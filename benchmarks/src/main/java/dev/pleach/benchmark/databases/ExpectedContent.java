package dev.pleach.benchmark.databases;

import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.docdb.Document;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Computes the results that a database must return, without a database. Not thread-safe. */
final class ExpectedContent {
  private final List<Person> people;

  ExpectedContent(List<Person> inserted) {
    people = new ArrayList<>(inserted);
  }

  /** Returns the sum of the ages of the people with the given numbers. */
  long read(int... numbers) {
    return IntStream.of(numbers).mapToLong(number -> people.get(number).age()).sum();
  }

  /** Increments an age for each number, and returns the sum of the new ages. */
  long update(int... numbers) {
    long sum = 0;
    for (int number : numbers) {
      Person person = people.get(number);
      people.set(number, person.withAge(person.age() + 1));
      sum += person.age() + 1;
    }
    return sum;
  }

  /** Returns the sum of the ages in one page for each of the given ages. */
  long page(int limit, int... ages) {
    Map<Integer, Integer> counts = new HashMap<>();
    people.forEach(person -> counts.merge(person.age(), 1, Integer::sum));
    return IntStream.of(ages)
        .mapToLong(age -> (long) age * Math.min(limit, counts.getOrDefault(age, 0)))
        .sum();
  }

  /** Throws {@link CheckFailedException} unless the lines of JSON are exactly the documents. */
  void check(String database, List<String> lines) {
    Map<String, Person> missing = new HashMap<>();
    people.forEach(person -> missing.put(person.id(), person));
    for (String line : lines) {
      Document stored = Document.parse(line);
      Person person = missing.remove(stored.text("_id").orElse(""));
      if (person == null || !stored.equals(Document.parse(person.toJson()))) {
        throw new CheckFailedException(database + " has an unexpected document: " + line);
      }
    }
    if (!missing.isEmpty()) {
      throw new CheckFailedException(database + " lacks " + missing.size() + " of the documents");
    }
  }
}
