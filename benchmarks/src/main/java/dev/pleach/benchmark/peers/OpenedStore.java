package dev.pleach.benchmark.peers;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.benchmark.BenchmarkReplica;
import dev.pleach.benchmark.ScratchDirectory;
import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a text with a freshly started replica from a durable store. The store contains the complete
 * history in signed blocks of 64 edits.
 */
final class OpenedStore implements PleachPeer.Work {
  private static final int EDITS_PER_BLOCK = 64;
  private static final Path TEXT = Path.of("text");
  private static final DocumentName DOCUMENT = BenchmarkReplica.document("typed");

  private final KeyStore keys = InMemKeyStore.create();
  private final ScratchDirectory directory = ScratchDirectory.create();
  private final Store store;
  private final long storedBytes;
  private Optional<BenchmarkReplica> opened = Optional.empty();

  OpenedStore(History history) {
    try (Store written = open();
        BenchmarkReplica lone = BenchmarkReplica.withFrozenClock(written, keys)) {
      commit(lone, editor -> editor.make(TEXT, ContainerType.TEXT));
      List<Patch> edits = new ArrayList<>();
      for (Transaction transaction : history.transactions()) {
        edits.addAll(transaction.patches());
        if (edits.size() >= EDITS_PER_BLOCK) {
          type(lone, edits);
          edits = new ArrayList<>();
        }
      }
      type(lone, edits);
    }
    storedBytes = bytes(directory) - emptyBytes();
    store = open();
  }

  private Store open() {
    return RocksStores.open(RocksStoreOptions.of(directory.path()));
  }

  private static void type(BenchmarkReplica lone, List<Patch> edits) {
    commit(
        lone,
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
    void on(DocumentEditor editor);
  }

  private static void commit(BenchmarkReplica lone, Edit edit) {
    BenchmarkReplica.await(lone.replica().edit(DOCUMENT, (editor, now) -> edit.on(editor)));
  }

  private static long emptyBytes() {
    try (ScratchDirectory empty = ScratchDirectory.create()) {
      RocksStores.open(RocksStoreOptions.of(empty.path())).close();
      return bytes(empty);
    }
  }

  private static long bytes(ScratchDirectory directory) {
    try (Stream<java.nio.file.Path> files = Files.walk(directory.path())) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public long storedBytes() {
    return storedBytes;
  }

  @Override
  public void prepare() {
    opened.ifPresent(BenchmarkReplica::close);
    opened = Optional.of(new BenchmarkReplica(store, keys));
  }

  @Override
  public String run() {
    return BenchmarkReplica.await(opened.orElseThrow().replica().read(DOCUMENT.documentId()))
        .flatMap(snapshot -> snapshot.text(TEXT))
        .orElse("");
  }

  @Override
  public void close() {
    opened.ifPresent(BenchmarkReplica::close);
    store.close();
    directory.close();
  }
}
