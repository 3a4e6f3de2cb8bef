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
 * One document's updates, the same in every process: update i is a block, its heads, an index row
 * and a count, all in one batch. So whoever opens a store can tell what must be there.
 */
final class Story {
  /** No store of these tests does anything by itself. */
  static final Upkeep.Pace NEVER = new Upkeep.Pace(Long.MAX_VALUE, Long.MAX_VALUE);

  private static final String NAME = "story";
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);
  private static final DocumentId DOCUMENT = DocumentId.of(Digest.sha256(new byte[1]).bytes());
  private static final List<SignedBlock> BLOCKS = new ArrayList<>();

  private Story() {}

  /** Of up to 6,000 bytes, so that some rows are short and some long. */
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

  /** Commits the next updates. */
  static void tell(Store store, int updates) {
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

  /** Makes a store of some updates, and closes it. */
  static Path written(Path file, int updates) {
    try (Store store = SqliteStore.open(file)) {
      tell(store, updates);
    }
    return file;
  }

  private static int count(Store store) {
    return store.states().get(NAME).map(bytes -> ByteBuffer.wrap(bytes).getInt()).orElse(0);
  }

  /** Returns how many updates a store holds, each of them whole, and nothing of the next. */
  static int held(Store store) {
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

  static int held(Path file) {
    try (Store store = SqliteStore.open(file)) {
      return held(store);
    }
  }

  static byte[] key(int i) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
  }
}
