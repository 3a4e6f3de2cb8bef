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
  static final int INITIAL_DOCUMENTS = 3;

  /** The number of concurrent writers, which share disk syncs. */
  private static final int WRITERS = 32;

  /**
   * The number of databases between two progress records. An interrupted run loses at most this
   * many.
   */
  private static final int CHECKPOINT_INTERVAL = 1_000;

  private CrowdData() {}

  static DatabaseId id(int number) {
    return DatabaseId.of(
        Digest.sha256(("crowd " + number).getBytes(StandardCharsets.US_ASCII)).bytes());
  }

  /**
   * Creates the databases that a data directory lacks, using the library.
   *
   * @param progressFile a file that records how many databases have been created
   * @return the number of databases in the directory
   */
  static int createMissing(Path data, Path progressFile, int count) throws IOException {
    int created =
        Files.exists(progressFile) ? Integer.parseInt(Files.readString(progressFile).strip()) : 0;
    if (created >= count) {
      return created;
    }
    try (Store store = RocksStores.open(RocksStoreOptions.of(data));
        Pleach pleach =
            Pleach.open(
                PleachOptions.builder(store, FileKeyStore.in(data))
                    .findsPeers(false)
                    .keepsAttachments(true)
                    .build())) {
      for (; created < count; created = Math.min(count, created + CHECKPOINT_INTERVAL)) {
        int to = Math.min(count, created + CHECKPOINT_INTERVAL);
        Workers.forEach(WRITERS, created, to, number -> fill(pleach, number));
        Files.writeString(progressFile, to + "\n");
      }
    }
    return count;
  }

  private static void fill(Pleach pleach, int number) {
    Database database = pleach.joinDatabase(id(number));
    Collection todos = database.createCollection(COLLECTION);
    if (todos.estimatedDocumentCount() == 0) { // An interrupted run may have filled the collection.
      todos.insertMany(
          IntStream.range(0, INITIAL_DOCUMENTS).mapToObj(i -> document("first" + i)).toList());
    }
    database.release();
  }

  static Document document(String id) {
    return Document.of("_id", id).with("title", "Water the plants, and " + id).with("done", false);
  }
}
