package dev.pleach.verification.contracts;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.BlockStore;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoredBlock;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Forwards all calls to a correct store. Faulty stores override the method that they get wrong. */
class CorrectStore implements ForwardingStore {
  final Store inner;

  CorrectStore() {
    this(InMemStore.create());
  }

  CorrectStore(Store inner) {
    this.inner = inner;
  }

  @Override
  public final Store inner() {
    return inner;
  }

  Optional<SignedBlock> block(Cid cid) {
    return inner.blocks().get(cid);
  }

  void blocks(Consumer<? super StoredBlock> visitor) {
    inner.blocks().forEach(visitor);
  }

  void heads(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
    inner.heads().forEach(visitor);
  }

  Optional<byte[]> row(String index, byte[] key) {
    return inner.indexes().get(index, key);
  }

  void scan(
      String index,
      byte[] prefix,
      byte[] from,
      BiPredicate<? super byte[], ? super byte[]> visitor) {
    inner.indexes().scan(index, prefix, from, visitor);
  }

  void states(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
    inner.states().forEach(prefix, visitor);
  }

  @Override
  public final BlockStore blocks() {
    return new BlockStore() {
      @Override
      public Optional<SignedBlock> get(Cid cid) {
        return block(cid);
      }

      @Override
      public boolean contains(Cid cid) {
        return block(cid).isPresent();
      }

      @Override
      public void forEach(Consumer<? super StoredBlock> visitor) {
        CorrectStore.this.blocks(visitor);
      }
    };
  }

  @Override
  public final HeadStore heads() {
    return new HeadStore() {
      @Override
      public Frontier heads(DocumentId document) {
        return inner.heads().heads(document);
      }

      @Override
      public void forEach(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
        CorrectStore.this.heads(visitor);
      }
    };
  }

  @Override
  public final IndexStore indexes() {
    return new IndexStore() {
      @Override
      public Optional<byte[]> get(String index, byte[] key) {
        return row(index, key);
      }

      @Override
      public void scan(
          String index,
          byte[] prefix,
          byte[] from,
          BiPredicate<? super byte[], ? super byte[]> visitor) {
        CorrectStore.this.scan(index, prefix, from, visitor);
      }
    };
  }

  @Override
  public final StateStore states() {
    return new StateStore() {
      @Override
      public Optional<byte[]> get(String name) {
        return inner.states().get(name);
      }

      @Override
      public void forEach(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
        CorrectStore.this.states(prefix, visitor);
      }
    };
  }
}
