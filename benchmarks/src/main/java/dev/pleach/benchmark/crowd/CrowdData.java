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

/** Creates the databases of the measured node, and identifies them by number. */
final class CrowdData {
  static final String COLLECTION = "todos";
  static final int DOCUMENTS_AT_FIRST = 3;

  /** The number of concurrent writers, which share disk syncs. */
  private static final int WRITERS = 32;

  /**
   * The number of databases between two progress records. An interrupted run loses at most this
   * many.
   */
  private static final int NOTED_EVERY = 1_000;

  private CrowdData() {}

  static DatabaseId id(int number) {
    return DatabaseId.of(
        Digest.sha256(("crowd " + number).getBytes(StandardCharsets.US_ASCII)).bytes());
  }

  /**
   * Creates the databases that a data directory lacks, using the library.
   *
   * @param note a file that records how many databases have been created
   * @return the number of databases in the directory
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
    if (todos.estimatedDocumentCount() == 0) { // An interrupted run may have filled the collection.
      todos.insertMany(
          IntStream.range(0, DOCUMENTS_AT_FIRST).mapToObj(i -> document("first" + i)).toList());
    }
    database.release();
  }

  static Document document(String id) {
    return Document.of("_id", id).with("title", "Water the plants, and " + id).with("done", false);
  }
}
