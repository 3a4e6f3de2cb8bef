package dev.pleach.browser.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoredBlock;
import dev.pleach.port.support.internal.StoreTables;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores blocks under their digests. A value contains one byte with the length of the signature,
 * the signature if there is one, and the bytes of the block.
 */
record PageBlockStore(LsmTree tree) implements BlockStore {
  static byte[] key(Cid cid) {
    return cid.digest().bytes();
  }

  static byte[] value(SignedBlock block) {
    byte[] signature = block.signature().map(Signature::bytes).orElse(new byte[0]);
    byte[] bytes = block.block().bytes();
    byte[] value =
        Arrays.copyOf(new byte[] {(byte) signature.length}, 1 + signature.length + bytes.length);
    System.arraycopy(signature, 0, value, 1, signature.length);
    System.arraycopy(bytes, 0, value, 1 + signature.length, bytes.length);
    return value;
  }

  private static StoredBlock decode(Cid cid, byte[] value) {
    int from = 1 + value[0];
    Optional<Signature> signature =
        Optional.of(Arrays.copyOfRange(value, 1, from))
            .filter(s -> s.length > 0)
            .map(Signature::of);
    return new StoredBlock(cid, Arrays.copyOfRange(value, from, value.length), signature);
  }

  @Override
  public Optional<SignedBlock> get(Cid cid) {
    return find(cid)
        .map(value -> decode(cid, value))
        .map(block -> new SignedBlock(StoreTables.block(cid, block.bytes()), block.signature()));
  }

  @Override
  public boolean contains(Cid cid) {
    return find(cid).isPresent();
  }

  private Optional<byte[]> find(Cid cid) {
    tree.checkOpen();
    return cid.isBlock()
        ? tree.get(Table.BLOCKS, key(cid), () -> "block " + cid)
        : Optional.empty();
  }

  /** Returns true if a block is stored and readable. An unreadable block may be written again. */
  boolean isIntact(Cid cid) {
    try {
      return get(cid).isPresent();
    } catch (CorruptDataException _) {
      return false;
    }
  }

  @Override
  public void forEach(Consumer<? super StoredBlock> visitor) {
    tree.scan(
        Table.BLOCKS,
        new byte[0],
        new byte[0],
        () -> "a block",
        (key, value) -> {
          visitor.accept(decode(Cid.ofBlock(Digest.of(key)), value));
          return true;
        });
  }
}
