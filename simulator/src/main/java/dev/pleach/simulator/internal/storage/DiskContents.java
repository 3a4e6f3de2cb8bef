package dev.pleach.simulator.internal.storage;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.BlockColumns;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.StoredMarks;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Stores the tables of a simulated disk in memory. There is only one thread, but the tables are
 * concurrent skip lists, because a visitor may commit while iterating over the rows.
 */
public final class DiskContents {
  public static final String PACK = "pack";
  private static final int PACK_KEY_BYTES = 40;

  /** The blocks that are stored as individual records. */
  final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>();

  /** All blocks, both individual and packed, in the order of arrival. */
  public final Map<Cid, SignedBlock> allBlocks = new LinkedHashMap<>();

  public final ConcurrentSkipListMap<DocumentId, Frontier> heads = new ConcurrentSkipListMap<>();
  public final Map<String, ConcurrentSkipListMap<byte[], byte[]>> indexes = new LinkedHashMap<>();
  public final ConcurrentSkipListMap<byte[], byte[]> states = newRows();

  public DiskContents copy() {
    DiskContents copy = new DiskContents();
    copy.blocks.putAll(blocks);
    copy.allBlocks.putAll(allBlocks);
    copy.heads.putAll(heads);
    // The clone of an emptied ConcurrentSkipListMap shares its nodes with the original.
    indexes.forEach((name, rows) -> copy.rows(name).putAll(rows));
    copy.states.putAll(states);
    return copy;
  }

  public static ConcurrentSkipListMap<byte[], byte[]> newRows() {
    return new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  }

  static byte[] stateKey(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  ConcurrentSkipListMap<byte[], byte[]> rows(String index) {
    return indexes.computeIfAbsent(index, name -> newRows());
  }

  public boolean isAsExpected(HeadMove move) {
    return heads.getOrDefault(move.document(), Frontier.EMPTY).equals(move.expected());
  }

  public void write(Batch batch) {
    batch.blocks().forEach(this::write);
    batch.headMoves().forEach(this::write);
    batch.dropped().forEach(blocks::remove);
    batch.dropped().forEach(allBlocks::remove); // the index rows contain the packs
    packedBlocks(batch).forEach(signed -> allBlocks.remove(signed.block().cid()));
    batch.indexRows().forEach(this::write);
    batch.indexRows().forEach(this::trackStub);
    packedBlocks(batch).forEach(signed -> allBlocks.put(signed.block().cid(), signed));
    batch.states().forEach(this::write);
  }

  private void write(SignedBlock block) {
    blocks.merge(
        block.block().cid(), block, (old, added) -> old.signature().isPresent() ? old : added);
    allBlocks.put(block.block().cid(), Objects.requireNonNull(blocks.get(block.block().cid())));
  }

  private void trackStub(IndexRow row) {
    StoredMarks.stubCid(row)
        .filter(cid -> !blocks.containsKey(cid))
        .ifPresent(cid -> allBlocks.compute(cid, (key, old) -> StoredMarks.stub(row).orElse(null)));
  }

  private void write(HeadMove move) {
    if (move.next().isEmpty()) {
      heads.remove(move.document());
    } else {
      heads.put(move.document(), move.next());
    }
  }

  private void write(IndexRow row) {
    put(rows(row.index()), row.key().clone(), row.value().orElse(null));
  }

  /**
   * Returns the blocks of the pack that starts at the given row. Returns an empty list for a
   * continuation row of a pack.
   */
  public static List<SignedBlock> packedBlocks(NavigableMap<byte[], byte[]> rows, byte[] key) {
    if (key.length != PACK_KEY_BYTES || !rows.containsKey(key)) {
      return List.of();
    }
    byte[] last = Arrays.copyOf(key, key.length + 1);
    last[key.length] = -1;
    ByteArrayOutputStream pack = new ByteArrayOutputStream();
    rows.subMap(key, true, last, true).values().forEach(pack::writeBytes);
    return BlockColumns.read(DocumentId.of(Arrays.copyOf(key, 32)), pack.toByteArray());
  }

  /** Returns the blocks that are currently in the packs that the batch writes or deletes. */
  private Stream<SignedBlock> packedBlocks(Batch batch) {
    return batch.indexRows().stream()
        .filter(row -> row.index().equals(PACK))
        .flatMap(row -> packedBlocks(rows(PACK), row.key()).stream());
  }

  private void write(StateRecord record) {
    put(states, stateKey(record.name()), record.value().orElse(null));
  }

  private static void put(
      Map<byte[], byte[]> rows, byte[] key, byte @org.jspecify.annotations.Nullable [] value) {
    if (value == null) {
      rows.remove(key);
    } else {
      rows.put(key, value.clone());
    }
  }
}
