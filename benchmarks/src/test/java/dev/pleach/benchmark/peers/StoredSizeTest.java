package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.StoreMeter;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the stored size of an idle document, as a percentage of its input in UTF-8 or JSON. One
 * bound covers the signed history, a second adds the materialized state, and a third covers every
 * table of the store. Each bound is a tenth above the usual value.
 */
@Tag("long")
@Tag("extended")
class StoredSizeTest {
  private static final DocumentName DOCUMENT = BenchmarkReplica.document("stored");
  private static final Path TEXT = Path.of("text");
  private static final int EDITS = 20_000;
  private static final int EDITS_PER_BLOCK = 64;

  private final StoreMeter meter = new StoreMeter();
  private final Store store = meter.wrap(InMemStore.create());
  private final Random random = new Random(1);
  private final Map<Integer, KeyStore> keys = new HashMap<>();
  private int writer;
  private BenchmarkReplica benchmarkReplica = open();
  private long inputBytes;

  @AfterEach
  void close() {
    benchmarkReplica.close();
  }

  @ParameterizedTest
  @CsvSource({
    "PROSE, 65, 95, 198",
    "CODE, 40, 55, 119",
    "PASTED, 36, 70, 115",
    "MOVED, 13, 21, 36",
    "REPLACED, 13, 19, 33",
    "SCRIPTS, 39, 67, 138",
    "YEARS, 68, 115, 233"
  })
  void storedSize_text_isWithinBounds(
      HistoryShape shape, int historyPercent, int withStatePercent, int totalPercent) {
    History history = shape.history(EDITS);
    edit(editor -> editor.make(TEXT, ContainerType.TEXT));
    List<Patch> patches = new ArrayList<>();
    for (Transaction transaction : history.transactions()) {
      if (transaction.writer() != writer || patches.size() >= EDITS_PER_BLOCK) {
        type(patches);
        switchWriter(transaction.writer());
      }
      patches.addAll(transaction.patches());
    }
    type(patches);
    assertThat(
            BenchmarkReplica.await(benchmarkReplica.replica().read(DOCUMENT.documentId()))
                .get()
                .text(TEXT))
        .contains(history.text());
    assertStoredWithin(historyPercent, withStatePercent, totalPercent);
  }

  /**
   * Tests a history in which each character is a block, and each of the forty authors has a key and
   * a signature.
   */
  @Test
  void storedSize_manyAuthors_isWithinBounds() {
    History history = HistoryShape.AUTHORS.history(EDITS);
    history.transactions().forEach(transaction -> count(transaction.patches()));
    assertThat(100 * HistoryBlocks.storedBytes(HistoryBlocks.of(history)) / inputBytes)
        .isLessThan(135);
  }

  /** Tests a drawing whose pen strokes are added, moved and erased, each in its own commit. */
  @Test
  void storedSize_drawing_isWithinBounds() {
    Path strokes = Path.of("strokes");
    int count = 0;
    for (int i = 0; i < 600; i++) {
      int at = random.nextInt(count + 1);
      if (at == count || random.nextInt(4) > 0) {
        Value stroke = counted(stroke());
        edit(editor -> editor.push(strokes, List.of(stroke)));
        count++;
      } else if (random.nextBoolean()) {
        Value x = counted(Value.of(random.nextInt(8_000) / 10.0));
        edit(editor -> editor.set(strokes.index(at).key("x"), x));
      } else {
        edit(editor -> editor.removeAt(strokes, at, 1));
        count--;
      }
    }
    assertStoredWithin(47, 90, 358);
  }

  private Value stroke() {
    List<Double> points = new ArrayList<>();
    for (int i = 10 + random.nextInt(40); i > 0; i--) {
      points.add(Math.round(random.nextGaussian() * 300) / 10.0);
    }
    return Document.of("x", random.nextInt(8_000) / 10.0)
        .with("y", random.nextInt(6_000) / 10.0)
        .with("colour", List.of("black", "red", "blue").get(random.nextInt(3)))
        .with("points", points)
        .toValue();
  }

  /** Tests a table whose rows are added and whose cells are set, each in its own commit. */
  @Test
  void storedSize_table_isWithinBounds() {
    WordGenerator words = new WordGenerator(random);
    List<String> rows = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      if (i % 5 == 0) {
        rows.add("row" + i);
        Document row =
            Document.of("name", words.nextName() + " " + words.nextName())
                .with("count", random.nextInt(1_000))
                .with("price", random.nextInt(10_000) / 100.0)
                .with("paid", random.nextBoolean());
        set(rows.get(rows.size() - 1), row.toValue());
      } else {
        String row = rows.get(random.nextInt(rows.size()));
        set(row + ".count", Value.of(random.nextInt(1_000)));
      }
    }
    assertStoredWithin(37, 58, 181);
  }

  private void set(String name, Value value) {
    inputBytes += name.length();
    counted(value);
    edit(editor -> editor.set(Path.of(name.split("\\.")), value));
  }

  private Value counted(Value value) {
    inputBytes += Json.write(value).length();
    return value;
  }

  private BenchmarkReplica open() {
    return BenchmarkReplica.withFrozenClock(
        store, keys.computeIfAbsent(writer, any -> InMemKeyStore.create(random::nextBytes)));
  }

  private void switchWriter(int next) {
    if (next != writer) {
      benchmarkReplica.close();
      writer = next;
      benchmarkReplica = open();
    }
  }

  private void type(List<Patch> patches) {
    edit(
        editor -> {
          for (Patch patch : patches) {
            editor.deleteText(TEXT, patch.position(), patch.deleted());
            editor.insertText(TEXT, patch.position(), patch.inserted());
          }
        });
    count(patches);
    patches.clear();
  }

  private void count(List<Patch> patches) {
    patches.forEach(
        patch -> inputBytes += patch.inserted().getBytes(StandardCharsets.UTF_8).length);
  }

  private void edit(Consumer<DocumentEditor> edit) {
    BenchmarkReplica.await(
        benchmarkReplica.replica().edit(DOCUMENT, (editor, now) -> edit.accept(editor)));
  }

  private void assertStoredWithin(int historyPercent, int withStatePercent, int totalPercent) {
    benchmarkReplica.close();
    Map<String, Long> bytes = meter.bytesByTable(store);
    long history = sum(bytes, StoreMeter.BLOCKS, "pack", "seq");
    long withState = history + sum(bytes, "tip", "doc");
    long all = bytes.values().stream().mapToLong(Long::longValue).sum();
    assertThat(100 * history / inputBytes)
        .as("history size for %d input bytes", inputBytes)
        .isLessThan(historyPercent);
    assertThat(100 * withState / inputBytes)
        .as("size of the history and the state for %d input bytes", inputBytes)
        .isLessThan(withStatePercent);
    assertThat(100 * all / inputBytes)
        .as("total size of %s for %d input bytes", bytes, inputBytes)
        .isLessThan(totalPercent);
  }

  private static long sum(Map<String, Long> bytes, String... tables) {
    return Stream.of(tables).mapToLong(table -> bytes.getOrDefault(table, 0L)).sum();
  }
}
