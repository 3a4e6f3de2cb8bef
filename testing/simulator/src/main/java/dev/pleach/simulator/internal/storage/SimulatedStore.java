package dev.pleach.simulator.internal.storage;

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
import dev.pleach.port.StoreException;
import dev.pleach.port.StoredBlock;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.SimulatedDisk;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Gives one engine access to a {@link SimulatedDisk} until the store is closed or the power fails.
 */
public final class SimulatedStore implements Store {
  private final SimulatedDisk disk;
  private final DiskContents contents;
  private final Blocks blocks = new Blocks();
  private final Heads heads = new Heads();
  private final IndexStore indexes = new DiskIndexes(this::requireContents);
  private final States states = new States();
  private boolean open = true;

  public SimulatedStore(SimulatedDisk disk, DiskContents contents) {
    this.disk = disk;
    this.contents = contents;
  }

  public boolean isOpen() {
    return open;
  }

  @Override
  public CommitResult commit(Batch batch) {
    requireContents();
    return ApiBridge.commit(disk, batch);
  }

  private DiskContents requireContents() {
    if (!open) {
      throw new StoreException(
          "the simulated store is closed, because its device has stopped or crashed; after a restart, get the databases and collections again");
    }
    ApiBridge.requireAvailable(disk);
    return contents;
  }

  @Override
  public BlockStore blocks() {
    return blocks;
  }

  @Override
  public HeadStore heads() {
    return heads;
  }

  @Override
  public IndexStore indexes() {
    return indexes;
  }

  @Override
  public StateStore states() {
    return states;
  }

  @Override
  public void close() {
    open = false;
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  private final class Blocks implements BlockStore {
    @Override
    public Optional<SignedBlock> get(Cid cid) {
      return Optional.ofNullable(requireContents().blocks.get(cid));
    }

    @Override
    public boolean contains(Cid cid) {
      return requireContents().blocks.containsKey(cid);
    }

    @Override
    public void forEach(Consumer<? super StoredBlock> visitor) {
      for (SignedBlock signed : List.copyOf(requireContents().blocks.values())) {
        visitor.accept(
            new StoredBlock(signed.block().cid(), signed.block().bytes(), signed.signature()));
      }
    }
  }

  private final class Heads implements HeadStore {
    @Override
    public Frontier heads(DocumentId document) {
      return requireContents().heads.getOrDefault(document, Frontier.EMPTY);
    }

    @Override
    public void forEach(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
      requireContents().heads.forEach(visitor);
    }
  }

  private final class States implements StateStore {
    @Override
    public Optional<byte[]> get(String name) {
      return Optional.ofNullable(requireContents().states.get(DiskContents.stateKey(name)))
          .map(byte[]::clone);
    }

    @Override
    public void forEach(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
      byte[] first = DiskContents.stateKey(prefix);
      for (Map.Entry<byte[], byte[]> row :
          requireContents().states.tailMap(first, true).entrySet()) {
        if (!startsWith(row.getKey(), first)) {
          return;
        }
        visitor.accept(new String(row.getKey(), StandardCharsets.UTF_8), row.getValue().clone());
      }
    }
  }
}
