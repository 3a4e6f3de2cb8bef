package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.Histories;
import dev.pleach.replica.internal.kernel.commit.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Generates the batches that the engine writes, and applies them to a reference store that has only
 * expanded documents.
 */
final class RandomCommits {
  static final List<byte[]> VIEWS = List.of(view(1), view(2));

  private static final byte[] ALL = {};

  final Store reference = InMemStore.create();
  private final LogicalStore expanded = LogicalStore.expanded(reference);
  private final DocumentRows rows = new DocumentRows(expanded);
  private final List<DocumentName> names = new ArrayList<>();
  private final Random random;

  RandomCommits(long seed, int documents) {
    random = new Random(seed);
    for (int i = 0; i < documents; i++) {
      byte[] scope = new byte[32];
      scope[i % 3 * 15] = 1; // Ids with a long common prefix need long aliases.
      names.add(new DocumentName(ScopeId.of(scope), 1, Digest.sha256(bytes(8))));
    }
  }

  private static byte[] view(int number) {
    return ByteBuffer.allocate(16).putInt(number).array();
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Returns the next batch, which the reference store already contains. */
  Batch next() {
    DocumentName name = pick(names);
    DocumentId id = name.documentId();
    List<SignedBlock> blocks =
        rows.unpackedBlocks(id).stream()
            .map(position -> rows.block(id, position.tip().cid()).orElseThrow())
            .toList();
    Batch batch =
        switch (blocks.isEmpty() ? -1 : random.nextInt(16)) {
          case 0, 1 -> removal(name, blocks);
          case 2 -> {
            SignedBlock purged = pick(blocks);
            var stub = new SignedBlock(purged.block().toStub(), purged.signature());
            yield rows.unpacked().replace(id, List.of(stub));
          }
          case 3, 4 -> batchOf(new ChangeLog(reference.indexes()).listAgain(List.of(id)));
          case 5, 6, 7 -> viewChange(id);
          default -> Batch.of(List.of(newBlocks(name, blocks), viewChange(id)));
        };
    assertThat(expanded.commit(batch)).isInstanceOf(CommitResult.Committed.class);
    return batch;
  }

  static Batch batchOf(List<IndexRow> changes) {
    return new Batch(List.of(), List.of(), changes, List.of());
  }

  /** Adds blocks of three authors, with forks and merges. Stores do not verify signatures. */
  private Batch newBlocks(DocumentName name, List<SignedBlock> stored) {
    WriteBatch batch = new WriteBatch(expanded, rows, new StoredSignatureBlocks(rows));
    List<Block> all = new ArrayList<>(stored.stream().map(SignedBlock::block).toList());
    for (int i = random.nextInt(4); i >= 0; i--) {
      AuthorId author = Histories.author(1 + random.nextInt(3));
      List<Block> own = all.stream().filter(block -> block.author().equals(author)).toList();
      Block block =
          Block.append(
              author,
              name.documentId(),
              own.isEmpty() ? Optional.empty() : Optional.of(pick(own)),
              all.stream().filter(any -> random.nextInt(4) == 0).limit(3).toList(),
              pick(List.of(Block.TYPE_OPS, Block.TYPE_SEALED, 200)),
              random.nextInt(300),
              bytes(8 + random.nextInt(random.nextInt(30) == 0 ? 12_000 : 200)));
      all.add(block);
      Optional<Signature> signature = Optional.of(Signature.of(bytes(Signature.BYTES)));
      batch.add(name, new SignedBlock(block, signature.filter(any -> random.nextBoolean())));
    }
    return batch.toBatch();
  }

  private Batch viewChange(DocumentId id) {
    List<IndexRow> changes = viewKeyDeletions(id);
    changes.removeIf(any -> random.nextBoolean());
    for (int i = random.nextInt(3); i > 0; i--) {
      byte[] key = bytes(random.nextInt(random.nextInt(10) == 0 ? 400 : 3));
      changes.add(IndexRow.put("viewed", Bytes.concat(pick(VIEWS), id.bytes(), key), ALL));
    }
    return batchOf(changes);
  }

  private List<IndexRow> viewKeyDeletions(DocumentId id) {
    List<IndexRow> deletions = new ArrayList<>();
    for (byte[] view : VIEWS) {
      byte[] prefix = Bytes.concat(view, id.bytes());
      reference
          .indexes()
          .scan(
              "viewed",
              prefix,
              prefix,
              (key, any) -> deletions.add(IndexRow.delete("viewed", key)));
    }
    return deletions;
  }

  private Batch removal(DocumentName name, List<SignedBlock> blocks) {
    DocumentId id = name.documentId();
    CommitSequence sequence = CommitSequence.read(reference.indexes()).next();
    List<IndexRow> changes = viewKeyDeletions(id);
    changes.addAll(ChangeLog.deleteDocumentRows(rows, id));
    changes.add(ChangeLog.recordErasure(name, sequence.current()));
    changes.add(sequence.row());
    HeadMove move = new HeadMove(id, reference.heads().heads(id), Frontier.EMPTY);
    return Batch.of(
        List.of(
            rows.unpacked().deleteRead(id, blocks),
            new Batch(List.of(), List.of(move), changes, List.of())));
  }

  /** Asserts that a store has the blocks, heads and logical rows of the reference store. */
  void assertSameContents(Store store) {
    assertThat(blocksAndHeads(store)).isEqualTo(blocksAndHeads(reference));
    for (DocumentTable table : DocumentTable.ALL) {
      boolean needsDocument = table == DocumentTable.VIEW_KEYS;
      if (!needsDocument) {
        assertSameScan(store, table, ALL, ALL, Integer.MAX_VALUE);
      }
      List<byte[]> keys = new ArrayList<>();
      reference.indexes().scan(table.index, ALL, ALL, (key, value) -> keys.add(key));
      for (int i = 0; i < Math.min(3, keys.size()); i++) {
        byte[] key = pick(keys);
        assertThat(store.indexes().get(table.index, key).map(Arrays::toString))
            .isEqualTo(reference.indexes().get(table.index, key).map(Arrays::toString));
        byte[] prefix =
            Arrays.copyOf(key, needsDocument ? table.idEnd : random.nextInt(key.length));
        byte[] from = Arrays.copyOf(key, random.nextInt(key.length + 2));
        assertSameScan(store, table, prefix, from, 1 + random.nextInt(6));
      }
    }
    for (DocumentName name : names) {
      DocumentId id = name.documentId();
      assertThat(store.heads().heads(id)).isEqualTo(reference.heads().heads(id));
      assertThat(DocumentRows.entry(store.indexes(), id)).isEqualTo(rows.entry(id));
      for (byte[] view : VIEWS) {
        byte[] prefix = Bytes.concat(view, id.bytes());
        assertSameScan(store, DocumentTable.VIEW_KEYS, prefix, prefix, Integer.MAX_VALUE);
      }
    }
  }

  private void assertSameScan(
      Store store, DocumentTable table, byte[] prefix, byte[] from, int max) {
    assertThat(scan(store, table.index, prefix, from, max))
        .as(table.index)
        .isEqualTo(scan(reference, table.index, prefix, from, max));
  }

  private static List<String> scan(Store store, String table, byte[] prefix, byte[] from, int max) {
    List<String> found = new ArrayList<>();
    HexFormat hex = HexFormat.of();
    store
        .indexes()
        .scan(
            table,
            prefix,
            from,
            (key, value) ->
                found.add(hex.formatHex(key) + "=" + hex.formatHex(value)) && found.size() < max);
    return found;
  }

  static int countRows(Store store, String table) {
    return scan(store, table, ALL, ALL, Integer.MAX_VALUE).size();
  }

  private static Map<Object, Object> blocksAndHeads(Store store) {
    Map<Object, Object> all = new HashMap<>();
    store.blocks().forEach(block -> assertThat(all.put(block.cid(), block.signature())).isNull());
    store.heads().forEach((id, heads) -> assertThat(all.put(id, heads)).isNull());
    return all;
  }
}
