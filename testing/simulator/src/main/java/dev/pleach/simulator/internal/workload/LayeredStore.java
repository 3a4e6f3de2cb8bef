package dev.pleach.simulator.internal.workload;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoredBlock;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.simulator.SimulatedDisk;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Stores the changes of one peer on top of a shared {@link SyntheticCollection}. A document is
 * copied to the peer's own disk when the peer first writes to the document. The rows of all other
 * documents are regenerated on demand by the engine's store loader.
 *
 * <p>The store remains usable after the engine closes. Only the simulation thread may use the
 * store.
 */
public final class LayeredStore implements Store {
  private static final String BY_SCOPE = "scope";
  private static final int ID_BYTES = 32;

  private final SyntheticCollection base;
  private final SimulatedDisk disk = SimulatedDisk.empty();
  private final Store overlay = disk.open();

  /** The ranks of the documents that have been copied to the disk. */
  private final BitSet copied = new BitSet();

  /**
   * The rank of the most recently read document, which is cached because reads of one document come
   * in bursts.
   */
  private int cachedRank = -1;

  private Store cachedStore = overlay;

  public LayeredStore(SyntheticCollection base) {
    this.base = base;
    // The generated rows cannot be deleted, so no upgrade may convert them to small documents.
    overlay.commit(Batch.ofStates(List.of(StoredMarks.formatRecord())));
  }

  /** Returns true if the block is on the disk or in the base collection. */
  public boolean hasBlock(Cid cid) {
    return disk.blocks().containsKey(cid) || base.rankOf(cid).isPresent();
  }

  /** Returns true if every document on this store's disk has the same heads in the other store. */
  public boolean hasHeadsOf(LayeredStore other) {
    return disk.heads().entrySet().stream()
        .allMatch(entry -> other.headsOf(entry.getKey()).equals(entry.getValue()));
  }

  private Frontier headsOf(DocumentId document) {
    OptionalInt rank = uncopiedRank(document.bytes());
    return rank.isPresent()
        ? new Frontier(List.of(base.head(rank.getAsInt())))
        : overlay.heads().heads(document);
  }

  /**
   * Returns the rank of the document whose id starts the key, or empty if the document is unknown
   * or has been copied to the disk.
   */
  private OptionalInt uncopiedRank(byte[] key) {
    OptionalInt rank =
        key.length < ID_BYTES ? OptionalInt.empty() : base.rank(Arrays.copyOf(key, ID_BYTES));
    return rank.isPresent() && copied.get(rank.getAsInt()) ? OptionalInt.empty() : rank;
  }

  @Override
  public CommitResult commit(Batch batch) {
    batch.headMoves().forEach(move -> copyOnWrite(move.document().bytes()));
    batch.indexRows().forEach(row -> copyOnWrite(row.key()));
    return overlay.commit(batch);
  }

  private void copyOnWrite(byte[] key) {
    uncopiedRank(key)
        .ifPresent(
            rank -> {
              copied.set(rank);
              load(overlay, rank, base.block(rank));
            });
  }

  private void load(Store store, int rank, SignedBlock block) {
    StoreLoader loader = new StoreLoader(store);
    loader.add(base.name(rank), block);
    loader.finish();
  }

  /** Returns the store that contains the rows of the document whose id starts the key. */
  private Store storeOf(byte[] key) {
    OptionalInt rank = uncopiedRank(key);
    if (rank.isEmpty()) {
      return overlay;
    }
    if (rank.getAsInt() != cachedRank) {
      cachedRank = rank.getAsInt();
      cachedStore = SimulatedDisk.empty().open();
      load(
          cachedStore,
          cachedRank,
          new SignedBlock(base.unsignedBlock(cachedRank), Optional.empty()));
    }
    return cachedStore;
  }

  @Override
  public BlockStore blocks() {
    return new BlockStore() {
      @Override
      public Optional<SignedBlock> get(Cid cid) {
        OptionalInt rank = base.rankOf(cid);
        return rank.isPresent()
            ? Optional.of(base.block(rank.getAsInt()))
            : overlay.blocks().get(cid);
      }

      @Override
      public boolean contains(Cid cid) {
        return base.rankOf(cid).isPresent() || overlay.blocks().contains(cid);
      }

      @Override
      public void forEach(Consumer<? super StoredBlock> visitor) {
        for (int rank = 0; rank < base.size(); rank++) {
          SignedBlock block = base.block(rank);
          visitor.accept(
              new StoredBlock(block.block().cid(), block.block().bytes(), block.signature()));
        }
        overlay
            .blocks()
            .forEach(
                block -> {
                  if (base.rankOf(block.cid()).isEmpty()) {
                    visitor.accept(block);
                  }
                });
      }
    };
  }

  @Override
  public HeadStore heads() {
    return new HeadStore() {
      @Override
      public Frontier heads(DocumentId document) {
        return headsOf(document);
      }

      @Override
      public void forEach(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
        for (int rank = 0; rank < base.size(); rank++) {
          DocumentId id = base.id(rank);
          visitor.accept(id, headsOf(id));
        }
      }
    };
  }

  @Override
  public IndexStore indexes() {
    return new IndexStore() {
      @Override
      public Optional<byte[]> get(String index, byte[] key) {
        boolean isScopeRow =
            index.equals(BY_SCOPE)
                && base.rank(Arrays.copyOfRange(key, ID_BYTES, key.length)).isPresent();
        return isScopeRow ? Optional.of(new byte[0]) : storeOf(key).indexes().get(index, key);
      }

      @Override
      public void scan(
          String index,
          byte[] prefix,
          byte[] from,
          BiPredicate<? super byte[], ? super byte[]> visitor) {
        if (index.equals(BY_SCOPE)) {
          scanScope(prefix, from, visitor);
        } else {
          storeOf(prefix).indexes().scan(index, prefix, from, visitor);
        }
      }
    };
  }

  /**
   * Scans the scope index. The scope contains exactly the documents of the base collection, because
   * no peer adds documents.
   */
  private void scanScope(
      byte[] scope, byte[] from, BiPredicate<? super byte[], ? super byte[]> visitor) {
    byte[] first =
        from.length > ID_BYTES ? Arrays.copyOfRange(from, ID_BYTES, from.length) : new byte[0];
    boolean shouldContinue = true;
    for (int rank = base.ceiling(first); shouldContinue && rank < base.size(); rank++) {
      byte[] key = Arrays.copyOf(scope, scope.length + ID_BYTES);
      System.arraycopy(base.id(rank).bytes(), 0, key, scope.length, ID_BYTES);
      shouldContinue = visitor.test(key, new byte[0]);
    }
  }

  @Override
  public StateStore states() {
    return overlay.states();
  }

  @Override
  public void close() {}
}
