package dev.pleach.benchmark.databases;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Operates one open database through its public API. Not thread-safe. */
interface Driver {
  /** Converts the documents that {@link #insert} writes. This step is not measured. */
  void prepare(List<Person> people);

  /** Inserts a range of the prepared documents in one commit. */
  void insert(int from, int to) throws Exception;

  /** Reads a whole document, and returns the age. */
  int read(String id) throws Exception;

  /** Increments the age of a document in one commit. */
  void update(String id) throws Exception;

  /** Creates an index of the ages. */
  void createIndex() throws Exception;

  /** Reads at most {@code limit} whole documents of an age, and returns the sum of the ages. */
  int page(int age, int limit) throws Exception;

  /** Passes each document as one line of JSON. */
  void export(Consumer<String> lines) throws Exception;

  /** Opens an empty second peer in this process. Only databases that sync support this method. */
  default Copy openCopy(Path folder) {
    throw new UnsupportedOperationException("this database does not sync");
  }

  void close() throws Exception;

  /** A second peer, which receives the documents over loopback. */
  interface Copy {
    /** Connects, waits for all documents, and returns their number. */
    long sync();

    /** Starts the listener that {@link #edit} waits for. */
    void watch();

    /** Updates a document on the first peer, and returns the age that arrives at this peer. */
    int edit(String id) throws InterruptedException;

    /** Passes each document as one line of JSON. */
    void export(Consumer<String> lines);

    void close();
  }
}
