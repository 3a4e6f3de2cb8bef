package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ReplicaClosedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the counts of an import that fails after it has stored some documents. */
@Tag("long")
class StoppedImportTest {
  @TempDir private Path folder;
  private final AtomicInteger commitsLeft = new AtomicInteger(Integer.MAX_VALUE);
  private final Store store = new FillingStore(InMemStore.create(), commitsLeft);
  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(store, InMemKeyStore.create()).build());
  private final Collection plants = ApiBridge.createDatabase(pleach).createCollection("plants");
  private final List<ImportResult> stopped = new ArrayList<>();

  /** Fails like a full disk once a number of commits have succeeded. */
  private record FillingStore(Store inner, AtomicInteger commitsLeft) implements ForwardingStore {
    @Override
    public CommitResult commit(Batch batch) {
      if (commitsLeft.getAndDecrement() <= 0) {
        throw new StoreException("the disk is full");
      }
      return inner.commit(batch);
    }
  }

  @AfterEach
  void close() {
    commitsLeft.set(Integer.MAX_VALUE);
    pleach.close();
  }

  private Path writeFile(int count, String text) throws IOException {
    return Files.write(
        folder.resolve("plants.jsonl"),
        IntStream.range(0, count)
            .mapToObj(i -> Document.of("_id", i, "text", text).toJson())
            .toList());
  }

  private void importFile(Path file, Runnable afterBatch) throws IOException {
    ImportListener listener =
        new ImportListener() {
          @Override
          public void progress(long percent) {
            afterBatch.run();
          }

          @Override
          public void stopped(ImportResult result) {
            stopped.add(result);
          }
        };
    ImportOptions options =
        ImportOptions.builder().existing(Existing.REPLACE).listener(listener).build();
    DocumentFiles.of(pleach).importFile(file, plants, options);
  }

  @Test
  void importFile_diskFillsWithinABatch_reportsTheInsertedDocuments() throws IOException {
    Path file = writeFile(400, "new");
    commitsLeft.set(3);

    assertThatThrownBy(() -> importFile(file, () -> {})).isInstanceOf(StoreException.class);

    assertThat(plants.countDocuments()).isBetween(1L, 399L);
    assertThat(stopped).extracting(ImportResult::inserted).containsExactly(plants.countDocuments());
  }

  @Test
  void importFile_diskFillsDuringReplacements_reportsTheReplacedDocuments() throws IOException {
    importFile(writeFile(100, "old"), () -> {});
    Path file = writeFile(100, "new");
    commitsLeft.set(1);

    assertThatThrownBy(() -> importFile(file, () -> {})).hasMessageContaining("the disk is full");

    assertThat(stopped)
        .extracting(ImportResult::replaced)
        .containsExactly(plants.countDocuments(Filter.eq("text", "new")));
  }

  @Test
  void importFile_instanceIsClosedAfterABatch_reportsThatBatch() throws IOException {
    Path file = writeFile(12, "x".repeat(200_000));
    List<Long> counts = new ArrayList<>();
    Runnable close =
        () -> {
          counts.add(plants.countDocuments());
          pleach.close();
        };

    assertThatThrownBy(() -> importFile(file, close)).isInstanceOf(ReplicaClosedException.class);

    assertThat(stopped).extracting(ImportResult::inserted).isEqualTo(counts).hasSize(1);
  }

  @Test
  void importFile_fileBecomesInvalidAfterItsCheck_reportsTheInsertedDocuments() throws IOException {
    Path file = writeFile(9, "x".repeat(200_000));

    assertThatThrownBy(() -> importFile(file, () -> appendInvalidByte(file)))
        .isInstanceOf(InvalidFileException.class);

    assertThat(plants.countDocuments()).isPositive();
    assertThat(stopped).extracting(ImportResult::inserted).containsExactly(plants.countDocuments());
  }

  private static void appendInvalidByte(Path file) {
    try {
      Files.write(file, new byte[] {(byte) 0xff, '\n'}, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
