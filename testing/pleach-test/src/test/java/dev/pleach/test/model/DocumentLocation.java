package dev.pleach.test.model;

import dev.pleach.docdb.Filter;
import dev.pleach.simulator.SeededRandom;
import java.util.List;
import java.util.stream.Stream;

/** The collection and id of one of the few documents that all scenarios edit. */
record DocumentLocation(String collection, String id) {
  static final String JOBS = "jobs";
  static final String NOTES = "notes";
  static final List<String> COLLECTIONS = List.of(JOBS, NOTES);

  /** The id of the document in each collection between which transactions transfer money. */
  static final String ACCOUNT = "account";

  static final List<DocumentLocation> ALL =
      List.of(
          new DocumentLocation(JOBS, "x"),
          new DocumentLocation(JOBS, "y"),
          new DocumentLocation(NOTES, "x"));

  static final List<DocumentLocation> ALL_AND_ACCOUNTS =
      Stream.concat(
              ALL.stream(), COLLECTIONS.stream().map(name -> new DocumentLocation(name, ACCOUNT)))
          .toList();

  /** Chooses a random document, which is the first document in two of three cases. */
  static DocumentLocation draw(SeededRandom random) {
    return random.chance(0.5) ? ALL.get(0) : random.pick(ALL);
  }

  Filter filter() {
    return Filter.eq("_id", id);
  }

  @Override
  public String toString() {
    return collection + "/" + id;
  }
}
