package dev.pleach.benchmark.peers;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a text with a freshly started replica from a durable store. The store contains the complete
 * history in signed blocks of 64 edits.
 */
final class OpenStoreWork implements Work {
  private static final int EDITS_PER_BLOCK = 64;
  private static final Path TEXT = Path.of("text");
  private static final DocumentName DOCUMENT = BenchmarkReplica.document("typed");

  private final KeyStore keys = InMemKeyStore.create();
  private final ScratchDirectory directory = ScratchDirectory.create();
  private final Store store;
  private String text = "";
  private Optional<BenchmarkReplica> openReplica = Optional.empty();

  OpenStoreWork(History history) {
    try (Store written = open();
        BenchmarkReplica benchmarkReplica = BenchmarkReplica.withFrozenClock(written, keys)) {
      commit(benchmarkReplica, editor -> editor.make(TEXT, ContainerType.TEXT));
      List<Patch> edits = new ArrayList<>();
      for (Transaction transaction : history.transactions()) {
        edits.addAll(transaction.patches());
        if (edits.size() >= EDITS_PER_BLOCK) {
          type(benchmarkReplica, edits);
          edits = new ArrayList<>();
        }
      }
      type(benchmarkReplica, edits);
    }
    store = open();
  }

  private Store open() {
    return RocksStores.open(RocksStoreOptions.of(directory.path()));
  }

  private static void type(BenchmarkReplica benchmarkReplica, List<Patch> edits) {
    commit(
        benchmarkReplica,
        editor -> {
          for (Patch patch : edits) {
            if (patch.deleted() > 0) {
              editor.deleteText(TEXT, patch.position(), patch.deleted());
            }
            if (!patch.inserted().isEmpty()) {
              editor.insertText(TEXT, patch.position(), patch.inserted());
            }
          }
        });
  }

  private interface Edit {
    void applyTo(DocumentEditor editor);
  }

  private static void commit(BenchmarkReplica benchmarkReplica, Edit edit) {
    BenchmarkReplica.await(
        benchmarkReplica.replica().edit(DOCUMENT, (editor, now) -> edit.applyTo(editor)));
  }

  @Override
  public String result() {
    return text;
  }

  @Override
  public void prepare() {
    openReplica.ifPresent(BenchmarkReplica::close);
    openReplica = Optional.of(new BenchmarkReplica(store, keys));
  }

  @Override
  public void run() {
    text =
        BenchmarkReplica.await(openReplica.orElseThrow().replica().read(DOCUMENT.documentId()))
            .flatMap(snapshot -> snapshot.text(TEXT))
            .orElse("");
  }

  @Override
  public void close() {
    openReplica.ifPresent(BenchmarkReplica::close);
    store.close();
    directory.close();
  }
}
