package dev.pleach.verification.contracts;

import static dev.pleach.verification.contracts.FaultyStoresTest.faulty;
import static dev.pleach.verification.contracts.FaultyStoresTest.withHeads;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoredBlock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Provides stores that deliberately return wrong results, violating the rules S7 to S10. */
final class FaultyReads {
  private FaultyReads() {}

  static Stream<Arguments> all() {
    return Stream.of(
        faulty("s7_1", ThrowsForAbsent::new, "the adapter threw java.util.NoSuchElementException"),
        faulty("s7_2", LooksUpByDigestOnly::new, " should be absent and is "),
        faulty("s7_3", LosesSignatures::new, "signature of a block with a payload of 0 bytes"),
        faulty("s7_4", ListsNothing::new, "the number of blocks visited should be 201 and is 0"),
        faulty("s8_2", HeadsInAnyOrder::new, " of documents visited should be "),
        faulty("s8_3", TruncatesHeads::new, "number of heads should be 1024 and is 1000"),
        faulty("s9_1", ComparesSigned::new, "a scan should be [no bytes, 1 bytes 00, 2 bytes 00"),
        faulty("s9_2", IgnoresFrom::new, "scan of prefix 'b' from 'bb' should be [bb, bbb, bc]"),
        faulty(
            "s9_2",
            IgnoresPrefix::new,
            "scan of prefix 'b' from '' should be [b, ba, bb, bbb, bc] and"),
        faulty(
            "s9_3",
            IncrementsLastPrefixByte::new,
            "a scan of prefix ffff should be [3 bytes ffff07]"),
        faulty("s9_4", NeverStops::new, "limited to 2 should be [a, b] and is [a, b, c"),
        faulty("s9_5", MixesIndexes::new, "a row of index 'a' should be '1' and is "),
        faulty("s9_6", FirstRowWins::new, "a row of index 'x' should be '2' and is '1'"),
        faulty(
            "s9_7",
            TreatsEmptyAsAbsent::new,
            "a row of index 'x' should be no bytes and is absent"),
        faulty("s9_8", TruncatesValues::new, "should be 65536 bytes "),
        faulty(
            "s9_9",
            ReturnsInternalArrays::new,
            "a row of index 'x' should be 'value' and is 5 bytes"),
        faulty("s10_1", FirstStateWins::new, "a state record should be '3' and is '2'"),
        faulty("s10_2", OrdersByUtf16::new, "the names with prefix p should be [p, p/a, p/b"),
        faulty("s10_3", TruncatesValues::new, "should be 1048576 bytes "));
  }

  private static final class LooksUpByDigestOnly extends CorrectStore {
    @Override
    Optional<SignedBlock> block(Cid cid) {
      return inner.blocks().get(Cid.ofBlock(cid.digest()));
    }
  }

  private static final class ListsNothing extends CorrectStore {
    @Override
    void blocks(Consumer<? super StoredBlock> visitor) {}
  }

  private static final class HeadsInAnyOrder extends CorrectStore {
    @Override
    void heads(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
      Map<DocumentId, Frontier> all = new HashMap<>();
      inner.heads().forEach(all::put);
      all.forEach(visitor);
    }
  }

  private static final class ComparesSigned extends CorrectStore {
    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compare);
      inner.indexes().scan(index, prefix, from, (key, value) -> rows.put(key, value) == null);
      rows.forEach((key, value) -> assertThat(visitor.test(key, value)).isTrue());
    }
  }

  private static final class IgnoresFrom extends CorrectStore {
    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      inner.indexes().scan(index, prefix, prefix, visitor);
    }
  }

  private static final class IgnoresPrefix extends CorrectStore {
    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      byte[] first = Arrays.compareUnsigned(prefix, from) > 0 ? prefix : from;
      inner.indexes().scan(index, new byte[0], first, visitor);
    }
  }

  private static final class NeverStops extends CorrectStore {
    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      inner.indexes().scan(index, prefix, from, (key, value) -> visitor.test(key, value) || true);
    }
  }

  private static final class MixesIndexes extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      List<IndexRow> rows =
          batch.indexRows().stream()
              .map(row -> new IndexRow(row.index().substring(0, 1), row.key(), row.value()))
              .toList();
      return inner.commit(new Batch(batch.blocks(), batch.headMoves(), rows, batch.states()));
    }

    @Override
    Optional<byte[]> row(String index, byte[] key) {
      return inner.indexes().get(index.substring(0, 1), key);
    }
  }

  private static final class FirstRowWins extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      Map<String, IndexRow> first = new LinkedHashMap<>();
      batch
          .indexRows()
          .forEach(row -> first.putIfAbsent(row.index() + Arrays.toString(row.key()), row));
      return inner.commit(
          new Batch(
              batch.blocks(), batch.headMoves(), List.copyOf(first.values()), batch.states()));
    }
  }

  private static final class TreatsEmptyAsAbsent extends CorrectStore {
    @Override
    Optional<byte[]> row(String index, byte[] key) {
      return inner.indexes().get(index, key).filter(value -> value.length > 0);
    }
  }

  private static final class ReturnsInternalArrays extends CorrectStore {
    private final Map<String, byte[]> internalArrays = new HashMap<>();

    @Override
    Optional<byte[]> row(String index, byte[] key) {
      return inner
          .indexes()
          .get(index, key)
          .map(value -> internalArrays.computeIfAbsent(index + Arrays.toString(key), k -> value));
    }
  }

  private static final class OrdersByUtf16 extends CorrectStore {
    @Override
    void states(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
      Map<String, byte[]> sorted = new TreeMap<>();
      inner.states().forEach(prefix, sorted::put);
      sorted.forEach(visitor);
    }
  }

  private static final class ThrowsForAbsent extends CorrectStore {
    @Override
    Optional<SignedBlock> block(Cid cid) {
      return Optional.of(inner.blocks().get(cid).orElseThrow());
    }
  }

  private static final class LosesSignatures extends CorrectStore {
    @Override
    Optional<SignedBlock> block(Cid cid) {
      return inner.blocks().get(cid).map(it -> new SignedBlock(it.block(), Optional.empty()));
    }
  }

  private static final class TruncatesHeads extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      return inner.commit(
          withHeads(
              batch,
              batch.headMoves().stream()
                  .map(
                      move -> new HeadMove(move.document(), move.expected(), truncate(move.next())))
                  .toList()));
    }

    private static Frontier truncate(Frontier frontier) {
      return Frontier.of(frontier.heads().stream().limit(1_000).toList());
    }
  }

  /** A store that finds the end of a prefix range by incrementing the last byte of the prefix. */
  private static final class IncrementsLastPrefixByte extends CorrectStore {
    @Override
    void scan(
        String index,
        byte[] prefix,
        byte[] from,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      if (prefix.length == 0 || prefix[prefix.length - 1] != (byte) 0xff) {
        inner.indexes().scan(index, prefix, from, visitor);
      }
    }
  }

  /** A store that writes the length of a value in two bytes. */
  private static final class TruncatesValues extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      return inner.commit(
          new Batch(
              batch.blocks(),
              batch.headMoves(),
              batch.indexRows().stream()
                  .map(row -> new IndexRow(row.index(), row.key(), row.value().map(this::truncate)))
                  .toList(),
              batch.states().stream()
                  .map(state -> new StateRecord(state.name(), state.value().map(this::truncate)))
                  .toList()));
    }

    private byte[] truncate(byte[] value) {
      return Arrays.copyOf(value, value.length & 0xffff);
    }
  }

  private static final class FirstStateWins extends CorrectStore {
    @Override
    public CommitResult commit(Batch batch) {
      List<StateRecord> states = new ArrayList<>(batch.states());
      Collections.reverse(states);
      return inner.commit(new Batch(batch.blocks(), batch.headMoves(), batch.indexRows(), states));
    }
  }
}
