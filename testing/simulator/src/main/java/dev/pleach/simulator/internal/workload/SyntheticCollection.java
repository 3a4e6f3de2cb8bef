package dev.pleach.simulator.internal.workload;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.simulator.EnginePeer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Represents a very large collection of single-block documents in little memory. The collection
 * stores only the identifiers (76 bytes per document) and the signatures (64 bytes per document),
 * and regenerates each block on demand. The contents never change, so several stores can share one
 * instance. Only the simulation thread may use the collection.
 */
public final class SyntheticCollection {
  private static final int ID_BYTES = 32;

  private final EnginePeer.Setting setting;
  private final SigningKey key;
  private final AuthorId author;
  private final Payload payload;

  /** The document ids in ascending order. The index of a document in this order is its rank. */
  private final byte[] ids;

  private final byte[] digests;
  private final int[] numbers;

  /** The cached signatures of the requested blocks, indexed by rank, because signing is slow. */
  private final byte[] signatures;

  private final BitSet signed = new BitSet();

  /**
   * An open-addressing hash table from block digest to rank. A slot contains 0 if it is empty,
   * otherwise rank + 1.
   */
  private final int[] byDigest;

  public SyntheticCollection(EnginePeer.Setting setting, SigningKey key) {
    this.setting = setting;
    this.key = key;
    author = AuthorId.of(key.publicKey());
    payload =
        DocumentEditor.on(DocumentCrdt.MAP.empty()).addToCounter(Path.of("count"), 1).finish();
    int size = setting.documents();
    ids = new byte[size * ID_BYTES];
    digests = new byte[size * ID_BYTES];
    signatures = new byte[size * Signature.BYTES];
    numbers = new int[size];
    byDigest = new int[Integer.highestOneBit(Math.max(1, size)) * 4];
    sortIds(size);
    for (int rank = 0; rank < size; rank++) {
      Digest digest = buildBlock(rank).cid().digest();
      System.arraycopy(digest.bytes(), 0, digests, rank * ID_BYTES, ID_BYTES);
      indexDigest(rank, digest);
    }
  }

  private void sortIds(int size) {
    record Numbered(DocumentId id, int number) {}
    Numbered[] all = new Numbered[size];
    for (int number = 0; number < size; number++) {
      all[number] = new Numbered(setting.document(number).documentId(), number);
    }
    Arrays.parallelSort(all, (a, b) -> a.id().compareTo(b.id()));
    for (int rank = 0; rank < size; rank++) {
      System.arraycopy(all[rank].id().bytes(), 0, ids, rank * ID_BYTES, ID_BYTES);
      numbers[rank] = all[rank].number();
    }
  }

  private void indexDigest(int rank, Digest digest) {
    int at = slot(digest);
    while (byDigest[at] != 0) {
      at = at + 1 & byDigest.length - 1;
    }
    byDigest[at] = rank + 1;
  }

  private int slot(Digest digest) {
    return (int) digest.prefix64() & byDigest.length - 1;
  }

  private Block buildBlock(int rank) {
    return Block.append(
        author, id(rank), Optional.empty(), List.of(), payload.opCount(), payload.bytes());
  }

  int size() {
    return numbers.length;
  }

  DocumentId id(int rank) {
    return DocumentId.of(Arrays.copyOfRange(ids, rank * ID_BYTES, (rank + 1) * ID_BYTES));
  }

  DocumentName name(int rank) {
    return setting.document(numbers[rank]);
  }

  /** Returns the CID of the only block of a document. */
  Cid head(int rank) {
    return Cid.ofBlock(
        Digest.of(Arrays.copyOfRange(digests, rank * ID_BYTES, (rank + 1) * ID_BYTES)));
  }

  /**
   * Returns the signed block of a document. Each block is signed only once for all stores that
   * share this collection.
   */
  SignedBlock block(int rank) {
    int at = rank * Signature.BYTES;
    if (signed.get(rank)) {
      byte[] bytes = Arrays.copyOfRange(signatures, at, at + Signature.BYTES);
      return new SignedBlock(buildBlock(rank), Optional.of(Signature.of(bytes)));
    }
    SignedBlock block = SignedBlock.sign(buildBlock(rank), key);
    byte[] bytes = block.signature().orElseThrow().bytes();
    System.arraycopy(bytes, 0, signatures, at, Signature.BYTES);
    signed.set(rank);
    return block;
  }

  /** Returns a document's block without its signature. */
  Block unsignedBlock(int rank) {
    return buildBlock(rank);
  }

  /**
   * Appends one block by the writer to each of the documents, in a store that is layered on this
   * collection.
   */
  public List<Block> appendBlocks(LayeredStore store, SigningKey writer, List<Integer> ranks) {
    List<Block> appended = new ArrayList<>();
    StoreLoader loader = new StoreLoader(store);
    for (int rank : ranks) {
      Block parent = unsignedBlock(rank);
      Block block =
          Block.append(
              AuthorId.of(writer.publicKey()),
              parent.document(),
              Optional.empty(),
              List.of(parent),
              parent.opCount(),
              parent.payload());
      loader.add(name(rank), SignedBlock.sign(block, writer));
      appended.add(block);
    }
    loader.finish();
    return appended;
  }

  /**
   * Returns the rank of the first document whose id is greater than or equal to the given bytes.
   */
  int ceiling(byte[] from) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = low + high >>> 1;
      int at = middle * ID_BYTES;
      if (Arrays.compareUnsigned(ids, at, at + ID_BYTES, from, 0, from.length) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  OptionalInt rank(byte[] id) {
    int rank = ceiling(id);
    boolean isFound =
        rank < size()
            && Arrays.equals(ids, rank * ID_BYTES, (rank + 1) * ID_BYTES, id, 0, id.length);
    return isFound ? OptionalInt.of(rank) : OptionalInt.empty();
  }

  /**
   * Returns the rank of the document that the block belongs to, or empty if the block is not in
   * this collection.
   */
  OptionalInt rankOf(Cid cid) {
    Digest digest = cid.digest();
    ByteBuffer wanted = ByteBuffer.wrap(digest.bytes());
    for (int at = slot(digest); byDigest[at] != 0; at = at + 1 & byDigest.length - 1) {
      int rank = byDigest[at] - 1;
      if (ByteBuffer.wrap(digests, rank * ID_BYTES, ID_BYTES).equals(wanted)) {
        return OptionalInt.of(rank);
      }
    }
    return OptionalInt.empty();
  }
}
