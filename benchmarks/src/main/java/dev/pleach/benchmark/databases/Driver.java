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
  default void createIndex() throws Exception {
    throw new UnsupportedOperationException("this database has no indexes");
  }

  /** Reads at most {@code limit} whole documents of an age, and returns the sum of the ages. */
  default int page(int age, int limit) throws Exception {
    throw new UnsupportedOperationException("this database has no indexes");
  }

  /** Passes each document as one line of JSON. */
  void export(Consumer<String> lines) throws Exception;

  /** Opens an empty second peer in this process. Only databases that sync support this method. */
  default Copy openCopy(Path folder) throws Exception {
    throw new UnsupportedOperationException("this database does not sync");
  }

  void close() throws Exception;

  /** A second peer, which receives the documents. */
  interface Copy {
    /** Connects, waits for all documents, and returns their number. */
    long sync() throws Exception;

    /** Starts the listener that {@link #edit} waits for. */
    default void watch() {
      throw new UnsupportedOperationException("this database has no listeners");
    }

    /** Updates a document on the first peer, and returns the age that arrives at this peer. */
    default int edit(String id) throws InterruptedException {
      throw new UnsupportedOperationException("this database has no listeners");
    }

    /** Passes each document as one line of JSON. */
    void export(Consumer<String> lines) throws Exception;

    void close() throws Exception;
  }
}
