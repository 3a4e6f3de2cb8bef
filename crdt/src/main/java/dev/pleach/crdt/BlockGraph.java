package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.walk.Walk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the blocks of one document in memory, and finds the blocks that a peer lacks. Not
 * thread-safe.
 */
final class BlockGraph {
  private static final int ID_BYTES = 32;
  private static final int TIP_BYTES = 2 * ID_BYTES + Integer.BYTES;

  // The first byte of a version.
  private static final byte NOT_WAITING = 1;
  private static final byte WAITING = 2;

  private final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>();
  private final Map<Cid, Block> heads = new TreeMap<>();

  /**
   * The last block of each chain. An author has several chains only if two replicas used its key.
   */
  private final Map<AuthorId, List<Block>> tips = new HashMap<>();

  /** Adds a valid block whose links are all present. */
  void add(SignedBlock signed) {
    Block block = signed.block();
    blocks.put(block.cid(), signed);
    block.links().forEach(heads::remove);
    heads.put(block.cid(), block);
    List<Block> own = tips.computeIfAbsent(block.author(), any -> new ArrayList<>(1));
    block.back().ifPresent(back -> own.removeIf(tip -> tip.cid().equals(back)));
    own.add(block);
  }

  boolean contains(Cid cid) {
    return blocks.containsKey(cid);
  }

  Block block(Cid cid) {
    return signed(cid).block();
  }

  private SignedBlock signed(Cid cid) {
    return Objects.requireNonNull(blocks.get(cid));
  }

  /** Returns all blocks in the order in which they were added. */
  List<SignedBlock> all() {
    return List.copyOf(blocks.values());
  }

  List<Block> heads() {
    return List.copyOf(heads.values());
  }

  Optional<Block> lastOf(AuthorId author) {
    return tips.getOrDefault(author, List.of()).stream().max(Block.TOPOLOGICAL);
  }

  /** Encodes the tips as docs/spec/data.md specifies. */
  byte[] version(boolean isWaiting) {
    List<Tip> all = tips.values().stream().flatMap(List::stream).map(Block::tip).sorted().toList();
    ByteBuffer out =
        ByteBuffer.allocate(1 + TIP_BYTES * all.size()).put(isWaiting ? WAITING : NOT_WAITING);
    all.forEach(
        tip ->
            out.put(tip.author().bytes()).putInt((int) tip.seq()).put(tip.cid().digest().bytes()));
    return out.array();
  }

  /**
   * Returns the blocks that a peer with a version may lack. A peer that is ahead in a chain is
   * assumed to have the local part of that chain. The assumption is wrong if the chain is forked,
   * so it is not made for a peer that waits for blocks.
   */
  List<SignedBlock> missingIn(byte[] version) {
    if (version.length % TIP_BYTES != 1 || (version[0] != NOT_WAITING && version[0] != WAITING)) {
      throw new IllegalArgumentException(
          "these "
              + version.length
              + " bytes are not a version: pass the result of the peer's version()");
    }
    List<Block> known = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(version, 1, version.length - 1); in.hasRemaining(); ) {
      List<Block> own = tips.getOrDefault(AuthorId.of(readId(in)), List.of());
      long seq = Integer.toUnsignedLong(in.getInt());
      Cid cid = Cid.ofBlock(Digest.of(readId(in)));
      if (contains(cid)) {
        known.add(block(cid));
      } else if (version[0] == NOT_WAITING && own.size() == 1 && own.get(0).seq() < seq) {
        known.add(own.get(0));
      }
    }
    return Walk.missing(
            heads(),
            known,
            Block.TOPOLOGICAL,
            one -> one.links().stream().map(this::block).toList())
        .stream()
        .map(one -> signed(one.cid()))
        .toList();
  }

  private static byte[] readId(ByteBuffer in) {
    byte[] id = new byte[ID_BYTES];
    in.get(id);
    return id;
  }
}
