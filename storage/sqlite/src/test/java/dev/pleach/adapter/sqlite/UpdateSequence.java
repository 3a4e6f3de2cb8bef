package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Generates a deterministic sequence of updates to one document. Update i is one batch with a
 * block, the new heads, an index row and an update count. The sequence is the same in every
 * process, so a test that opens a store can determine what must be present.
 */
final class UpdateSequence {
  /** Delays that disable background checkpoints and compaction. */
  static final Checkpointer.Delays NO_BACKGROUND_WORK =
      new Checkpointer.Delays(Long.MAX_VALUE, Long.MAX_VALUE);

  private static final String NAME = "story";
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);
  private static final DocumentId DOCUMENT = DocumentId.of(Digest.sha256(new byte[1]).bytes());
  private static final List<SignedBlock> BLOCKS = new ArrayList<>();

  private UpdateSequence() {}

  /** Returns a payload of up to 6,000 bytes, so that some rows are short and some are long. */
  private static byte[] payload(int i) {
    byte[] payload = new byte[i * 700 % 6_000];
    new Random(i).nextBytes(payload);
    return payload;
  }

  static synchronized SignedBlock block(int i) {
    for (int next = BLOCKS.size(); next <= i; next++) {
      Optional<Block> back =
          next == 0 ? Optional.empty() : Optional.of(BLOCKS.get(next - 1).block());
      Block block =
          Block.append(AuthorId.of(KEY.publicKey()), DOCUMENT, back, List.of(), 1, payload(next));
      BLOCKS.add(SignedBlock.sign(block, KEY));
    }
    return BLOCKS.get(i);
  }

  private static Frontier heads(int updates) {
    return updates == 0 ? Frontier.EMPTY : Frontier.of(List.of(block(updates - 1).block().cid()));
  }

  /** Commits the given number of further updates. */
  static void commitUpdates(Store store, int updates) {
    for (int i = count(store), end = i + updates; i < end; i++) {
      Batch batch =
          new Batch(
              List.of(block(i)),
              List.of(new HeadMove(DOCUMENT, heads(i), heads(i + 1))),
              List.of(IndexRow.put(NAME, key(i), payload(i))),
              List.of(StateRecord.put(NAME, key(i + 1))));
      assertThat(store.commit(batch)).isEqualTo(new CommitResult.Committed());
    }
  }

  /** Opens a store, commits the given number of updates, and closes the store. */
  static Path writeUpdates(Path file, int updates) {
    try (Store store = SqliteStore.open(file)) {
      commitUpdates(store, updates);
    }
    return file;
  }

  private static int count(Store store) {
    return store.states().get(NAME).map(bytes -> ByteBuffer.wrap(bytes).getInt()).orElse(0);
  }

  /**
   * Returns the number of updates in a store. Asserts that each update is complete and that no part
   * of the next update is present.
   */
  static int verifiedCount(Store store) {
    int count = count(store);
    assertThat(store.heads().heads(DOCUMENT)).isEqualTo(heads(count));
    for (int i = 0; i < count; i++) {
      assertThat(store.blocks().get(block(i).block().cid())).contains(block(i));
      assertThat(store.indexes().get(NAME, key(i))).contains(payload(i));
    }
    assertThat(store.blocks().contains(block(count).block().cid())).isFalse();
    assertThat(store.indexes().get(NAME, key(count))).isEmpty();
    return count;
  }

  static int verifiedCount(Path file) {
    try (Store store = SqliteStore.open(file)) {
      return verifiedCount(store);
    }
  }

  static byte[] key(int i) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
  }
}
