package dev.pleach.benchmark.crowd;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** The databases of the node, known by their numbers. */
final class CrowdData {
  static final String COLLECTION = "todos";
  static final int DOCUMENTS_AT_FIRST = 3;

  /** Writers that share a disk sync. */
  private static final int WRITERS = 32;

  /** A run that is broken off loses no more databases. */
  private static final int NOTED_EVERY = 1_000;

  private CrowdData() {}

  static DatabaseId id(int number) {
    return DatabaseId.of(
        Digest.sha256(("crowd " + number).getBytes(StandardCharsets.US_ASCII)).bytes());
  }

  /**
   * Makes those that a data directory lacks, by the library.
   *
   * @param note a file that says how many have been made
   * @return how many the directory has
   */
  static int make(Path data, Path note, int count) throws IOException {
    int made = Files.exists(note) ? Integer.parseInt(Files.readString(note).strip()) : 0;
    if (made >= count) {
      return made;
    }
    try (Store store = RocksStores.open(RocksStoreOptions.of(data));
        Pleach pleach =
            Pleach.open(
                PleachOptions.builder(store, FileKeyStore.in(data))
                    .findsPeers(false)
                    .keepsAttachments(true)
                    .build())) {
      for (; made < count; made = Math.min(count, made + NOTED_EVERY)) {
        int to = Math.min(count, made + NOTED_EVERY);
        Workers.forEach(WRITERS, made, to, number -> fill(pleach, number));
        Files.writeString(note, to + "\n");
      }
    }
    return count;
  }

  private static void fill(Pleach pleach, int number) {
    Database database = pleach.joinDatabase(id(number));
    Collection todos = database.createCollection(COLLECTION);
    if (todos.estimatedDocumentCount() == 0) { // else by a run that was broken off
      todos.insertMany(
          IntStream.range(0, DOCUMENTS_AT_FIRST).mapToObj(i -> document("first" + i)).toList());
    }
    database.release();
  }

  static Document document(String id) {
    return Document.of("_id", id).with("title", "Water the plants, and " + id).with("done", false);
  }
}
