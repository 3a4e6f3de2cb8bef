package dev.pleach.simulator.internal.storage;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.StoredMarks;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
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

  /** All blocks, including those in index rows, in the order of arrival. */
  public final Map<Cid, SignedBlock> allBlocks = new LinkedHashMap<>();

  public final ConcurrentSkipListMap<DocumentId, Frontier> heads = new ConcurrentSkipListMap<>();
  public final Map<String, ConcurrentSkipListMap<byte[], byte[]>> indexes = new LinkedHashMap<>();
  public final ConcurrentSkipListMap<byte[], byte[]> states = newRows();

  /** The heads of all documents, including the small documents, whose heads are in index rows. */
  public final Map<DocumentId, Frontier> allHeads = new HashMap<>();

  public DiskContents copy() {
    DiskContents copy = new DiskContents();
    copy.blocks.putAll(blocks);
    copy.allBlocks.putAll(allBlocks);
    copy.heads.putAll(heads);
    copy.allHeads.putAll(allHeads);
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
    return indexes.computeIfAbsent(index, _ -> newRows());
  }

  public boolean isAsExpected(HeadMove move) {
    return heads.getOrDefault(move.document(), Frontier.EMPTY).equals(move.expected());
  }

  /**
   * Writes a batch, and returns the batch with the blocks and heads of small documents, and the new
   * blocks of packs, listed.
   */
  public Batch write(Batch batch) {
    IndexStore rows = new DiskIndexes(() -> this);
    Set<Cid> formerlySmall = new HashSet<>();
    StoredMarks.smallDocuments(batch, rows)
        .values()
        .forEach(body -> body.forEach(signed -> formerlySmall.add(signed.block().cid())));
    List<SignedBlock> added = new ArrayList<>(batch.blocks());
    added.addAll(writeTables(batch));
    Set<Cid> dropped = new LinkedHashSet<>(batch.dropped());
    Map<DocumentId, Frontier> nextHeads = new LinkedHashMap<>();
    batch.headMoves().forEach(move -> nextHeads.put(move.document(), move.next()));
    StoredMarks.smallDocuments(batch, rows)
        .forEach(
            (document, body) -> {
              added.addAll(body);
              nextHeads.put(
                  document, Frontier.EMPTY.withAll(body.stream().map(SignedBlock::block).toList()));
            });
    added.forEach(signed -> allBlocks.putIfAbsent(signed.block().cid(), signed));
    // Blocks that only change their form are neither added nor dropped.
    added.removeIf(
        signed ->
            formerlySmall.remove(signed.block().cid()) || dropped.remove(signed.block().cid()));
    formerlySmall.stream().filter(cid -> !dropped.contains(cid)).forEach(allBlocks::remove);
    return new Batch(
        added, moveAllHeads(nextHeads), batch.indexRows(), batch.states(), List.copyOf(dropped));
  }

  private List<HeadMove> moveAllHeads(Map<DocumentId, Frontier> nextHeads) {
    List<HeadMove> moves = new ArrayList<>();
    nextHeads.forEach(
        (document, next) -> {
          moves.add(new HeadMove(document, allHeads.getOrDefault(document, Frontier.EMPTY), next));
          allHeads.compute(document, (_, _) -> next.isEmpty() ? null : next);
        });
    return moves;
  }

  /** Returns the new blocks that the batch has stored directly in packs. */
  private List<SignedBlock> writeTables(Batch batch) {
    Set<Cid> earlier = new HashSet<>(batch.dropped());
    batch
        .indexRows()
        .forEach(
            row -> StoredMarks.stubCid(row).filter(allBlocks::containsKey).ifPresent(earlier::add));
    batch.blocks().forEach(this::write);
    batch.headMoves().forEach(this::write);
    batch.dropped().forEach(blocks::remove);
    batch.dropped().forEach(allBlocks::remove); // the index rows contain the packs
    packedBlocks(batch)
        .forEach(
            signed -> {
              earlier.add(signed.block().cid());
              allBlocks.remove(signed.block().cid());
            });
    batch.indexRows().forEach(this::write);
    batch.indexRows().forEach(this::trackStub);
    List<SignedBlock> packed = packedBlocks(batch).toList();
    packed.forEach(signed -> allBlocks.put(signed.block().cid(), signed));
    batch.states().forEach(this::write);
    return packed.stream().filter(signed -> earlier.add(signed.block().cid())).toList();
  }

  private void write(SignedBlock block) {
    blocks.merge(
        block.block().cid(), block, (old, added) -> old.signature().isPresent() ? old : added);
    allBlocks.put(block.block().cid(), Objects.requireNonNull(blocks.get(block.block().cid())));
  }

  private void trackStub(IndexRow row) {
    StoredMarks.stubCid(row)
        .filter(cid -> !blocks.containsKey(cid))
        .ifPresent(cid -> allBlocks.compute(cid, (_, _) -> StoredMarks.stub(row).orElse(null)));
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
