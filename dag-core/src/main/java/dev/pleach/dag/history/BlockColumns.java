package dev.pleach.dag.history;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.columns.ColumnsReader;
import dev.pleach.dag.history.internal.columns.ColumnsWriter;
import dev.pleach.dag.history.internal.columns.RawDeflate;
import dev.pleach.dag.history.internal.columns.Repeats;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;

/**
 * Blocks of one document in few bytes: like things lie beside each other, as columns, and are
 * deflated. Links within the blocks are distances, and no block carries its own digest: whoever
 * reads writes the canonical bytes anew and hashes them.
 *
 * <p>Layout, numbers big-endian:
 *
 * <table>
 * <caption>Bytes</caption>
 * <tr><td>8 bytes</td><td>check: the beginning of SHA-256 over the CID of each block and its signature,
 * if it has one</td></tr>
 * <tr><td>int32</td><td>number of signatures</td></tr>
 * <tr><td>for each 4 + 64 bytes</td><td>index of the block, rising; the signature</td></tr>
 * <tr><td>int32</td><td>length of the columns, inflated; -1 before it if their repeats are taken out</td></tr>
 * <tr><td>the rest</td><td>the columns, raw deflate (RFC 1951), at most 64:1; docs/spec/columns.md
 * describes them</td></tr>
 * </table>
 */
public final class BlockColumns {
  private static final int CHECK_BYTES = 8;
  private static final int SIGNED_BYTES = 4 + Signature.BYTES;

  /** Longest columns, inflated. */
  private static final int RAW_BYTES_MAX = 1 << 30;

  /** Stands before the length of columns whose repeats are taken out. */
  private static final int WITHOUT_REPEATS = -1;

  private BlockColumns() {}

  /**
   * Writes blocks.
   *
   * @param blocks of one document, each after those of them that it stands on; any number. What
   *     they stand on besides need not be among them.
   * @return bytes of which {@link #read} makes equal blocks in the same order, each with the
   *     signature that it has here
   * @throws IllegalArgumentException if the blocks are of several documents, or their payloads make
   *     more than about 1 GiB
   */
  public static byte[] write(List<SignedBlock> blocks) {
    byte[] columns = ColumnsWriter.write(blocks.stream().map(SignedBlock::block).toList());
    if (columns.length > RAW_BYTES_MAX) {
      throw new IllegalArgumentException(
          "blocks of " + columns.length + " bytes, at most " + RAW_BYTES_MAX + " go together");
    }
    byte[] deflated = deflate(columns, blocks.size());
    int signed = (int) blocks.stream().filter(block -> block.signature().isPresent()).count();
    int length = CHECK_BYTES + 4 + signed * SIGNED_BYTES + deflated.length;
    ByteBuffer out = ByteBuffer.allocate(length).put(check(blocks)).putInt(signed);
    for (int i = 0; i < blocks.size(); i++) {
      Optional<Signature> signature = blocks.get(i).signature();
      if (signature.isPresent()) {
        out.putInt(i).put(signature.get().bytes());
      }
    }
    return out.put(deflated).array();
  }

  /** Returns the columns deflated, behind their length. */
  private static byte[] deflate(byte[] columns, int blocks) {
    Optional<byte[]> shorter = Repeats.takeOut(columns);
    byte[] raw = shorter.orElse(columns);
    // In much pasted text the best level finds a hundredth more, in three times the time.
    boolean isPasted = raw.length > (256 << 10) + 64L * blocks;
    int level = isPasted ? Deflater.DEFAULT_COMPRESSION : Deflater.BEST_COMPRESSION;
    byte[] deflated = RawDeflate.deflate(raw, level, columns.length);
    ByteBuffer out = ByteBuffer.allocate((shorter.isPresent() ? 8 : 4) + deflated.length);
    shorter.ifPresent(any -> out.putInt(WITHOUT_REPEATS));
    return out.putInt(raw.length).put(deflated).array();
  }

  /** Takes all that is left, and returns the columns. */
  private static byte[] inflate(ByteBuffer in) {
    boolean lacksRepeats = in.remaining() >= 4 && in.getInt(in.position()) == WITHOUT_REPEATS;
    take(in, lacksRepeats ? 4 : 0);
    int rawLength = number(in, RAW_BYTES_MAX);
    byte[] deflated = take(in, in.remaining());
    return lacksRepeats
        ? RawDeflate.inflateWithRepeats(deflated, rawLength, RAW_BYTES_MAX)
        : RawDeflate.inflate(deflated, rawLength, RAW_BYTES_MAX);
  }

  /**
   * Reads what {@link #write} made. What comes out are well-formed blocks; whether their authors
   * wrote them is for the signatures to say. It takes memory in proportion to the bytes, whatever
   * they say.
   *
   * @param document the document that the blocks are of
   * @throws MalformedException if the bytes are damaged, or the blocks are of another document
   */
  public static List<SignedBlock> read(DocumentId document, byte[] columns) {
    ByteBuffer in = ByteBuffer.wrap(columns);
    byte[] check = take(in, CHECK_BYTES);
    int signed = number(in, (in.remaining() - 4) / SIGNED_BYTES);
    ByteBuffer signatures = ByteBuffer.wrap(take(in, signed * SIGNED_BYTES));
    byte[] raw = inflate(in);
    List<SignedBlock> blocks =
        sign(ColumnsReader.read(document, raw, Integer.MAX_VALUE), signatures);
    if (!Arrays.equals(check, check(blocks))) {
      throw new MalformedException("the blocks are not those that were written");
    }
    return blocks;
  }

  private static byte[] take(ByteBuffer in, int length) {
    if (length > in.remaining()) {
      throw new MalformedException("the columns end early");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static int number(ByteBuffer in, int max) {
    if (in.remaining() < 4) {
      throw new MalformedException("the columns end early");
    }
    int number = in.getInt();
    if (number < 0 || number > max) {
      throw new MalformedException("a number is " + number + ", at most " + max);
    }
    return number;
  }

  private static List<SignedBlock> sign(List<Block> blocks, ByteBuffer signatures) {
    List<SignedBlock> signed = new ArrayList<>(blocks.size());
    int next = signatures.hasRemaining() ? signatures.getInt() : -1;
    for (int i = 0; i < blocks.size(); i++) {
      Optional<Signature> signature = Optional.empty();
      if (i == next) {
        signature = Optional.of(Signature.of(take(signatures, Signature.BYTES)));
        next = signatures.hasRemaining() ? signatures.getInt() : -1;
      }
      signed.add(new SignedBlock(blocks.get(i), signature));
    }
    if (next >= 0) {
      throw new MalformedException("a signature of block " + next + " of " + blocks.size());
    }
    return signed;
  }

  private static byte[] check(List<SignedBlock> blocks) {
    try {
      MessageDigest hash = MessageDigest.getInstance("SHA-256");
      for (SignedBlock signed : blocks) {
        hash.update(signed.block().cid().bytes());
        signed.signature().ifPresent(signature -> hash.update(signature.bytes()));
      }
      return Arrays.copyOf(hash.digest(), CHECK_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must offer SHA-256", e);
    }
  }
}
