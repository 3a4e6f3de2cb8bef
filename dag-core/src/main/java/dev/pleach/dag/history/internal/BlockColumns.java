package dev.pleach.dag.history.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.bytes.RawDeflate;
import dev.pleach.dag.history.internal.bytes.RepeatCodec;
import dev.pleach.dag.history.internal.columns.ColumnsReader;
import dev.pleach.dag.history.internal.columns.ColumnsWriter;
import dev.pleach.dag.history.internal.columns.EarlierBlocks;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the blocks of one document in a compact columnar format. Fields of the same kind are
 * stored together as columns and then deflated. Links between the blocks are stored as distances.
 * The digest of a block is not stored: the reader rebuilds the canonical bytes and hashes them.
 *
 * <p>All numbers in the layout are big-endian:
 *
 * <table> <caption>Bytes</caption>
 * <tr><td>8 bytes</td><td>checksum: the first bytes of the SHA-256 over the CID of each block and
 * its signature, if it has one</td></tr>
 * <tr><td>int32</td><td>number of signatures</td></tr>
 * <tr><td>4 + 64 bytes per signature</td><td>index of the block, in ascending order, and the
 * signature</td></tr>
 * <tr><td>int32</td><td>inflated length of the columns; preceded by -1 if long repeats were removed
 * from the columns</td></tr>
 * <tr><td>the rest</td><td>the columns as raw deflate (RFC 1951), with a ratio of at most 64:1;
 * docs/spec/columns.md describes the columns</td></tr>
 * </table>
 */
public final class BlockColumns {
  private static final int CHECKSUM_BYTES = 8;
  private static final int SIGNATURE_ENTRY_BYTES = 4 + Signature.BYTES;

  /** The maximum inflated length of the columns. */
  private static final int RAW_BYTES_MAX = 1 << 30;

  /** The marker that precedes the length if long repeats were removed from the columns. */
  private static final int WITHOUT_REPEATS = -1;

  /** The encoding of an empty list does not depend on the document. */
  private static final DocumentId ANY_DOCUMENT = DocumentId.of(new byte[32]);

  private BlockColumns() {}

  /**
   * Encodes blocks.
   *
   * @param blocks any number of blocks of one document, each after the blocks in the list that it
   *     depends on. The list need not contain all dependencies.
   * @return bytes from which {@link #read} restores equal blocks, in the same order and with the
   *     same signatures
   * @throws IllegalArgumentException if the blocks belong to several documents, or their payloads
   *     total more than about 1 GiB
   */
  public static byte[] write(List<SignedBlock> blocks) {
    return write(blocks, false);
  }

  /** Encodes blocks like {@link #write}, with a faster and weaker compression. */
  public static byte[] writeQuickly(List<SignedBlock> blocks) {
    return write(blocks, true);
  }

  private static byte[] write(List<SignedBlock> blocks, boolean isQuick) {
    Writer writer = new Writer(blocks.isEmpty() ? ANY_DOCUMENT : blocks.get(0).block().document());
    blocks.forEach(writer::add);
    return writer.finish(isQuick);
  }

  /**
   * Encodes the blocks of one document step by step, with the result of {@link #write}. Not
   * thread-safe.
   */
  public static final class Writer {
    private final ColumnsWriter columns;
    private final MessageDigest hash = newHash();
    private final Column signatures = new Column();
    private int count;

    /** Creates a writer without blocks. */
    public Writer(DocumentId document) {
      columns = new ColumnsWriter(document);
    }

    /** Appends a block. */
    public void add(SignedBlock signed) {
      columns.add(signed.block());
      addSignature(signed);
    }

    /**
     * Appends encoded blocks, which is faster than decoding them and adding each block.
     *
     * @param encoded an earlier result of this class, whose signatures are ignored
     * @param cids returns the CID of a block by its index in {@code encoded}. The CIDs are trusted,
     *     and no block may be a stub. If null, the blocks are hashed and the checksum is verified.
     * @param signatureOf returns the signature of a block by its index in {@code encoded}
     * @throws MalformedException if the bytes are corrupt
     */
    public void addAll(
        byte[] encoded,
        @Nullable IntFunction<Cid> cids,
        IntFunction<Optional<Signature>> signatureOf) {
      Parts parts = Parts.of(encoded);
      List<Block> blocks = columns.addAll(parts.columns(), cids);
      if (cids == null) {
        MessageDigest stored = newHash();
        blocks.forEach(
            withSignatures(Receiver.into(new ArrayList<>()), parts.signatures(), stored)::add);
        parts.verify(stored);
      }
      for (int i = 0; i < blocks.size(); i++) {
        addSignature(new SignedBlock(blocks.get(i), signatureOf.apply(i)));
      }
    }

    private void addSignature(SignedBlock signed) {
      update(hash, signed);
      if (signed.signature().isPresent()) {
        signatures.put(
            ByteBuffer.allocate(SIGNATURE_ENTRY_BYTES)
                .putInt(count)
                .put(signed.signature().get().bytes())
                .array());
      }
      count++;
    }

    /** Returns the encoded blocks. The writer must not be used afterwards. */
    byte[] finish(boolean isQuick) {
      byte[] raw = columns.toBytes();
      if (raw.length > RAW_BYTES_MAX) {
        throw new IllegalArgumentException(
            "blocks of "
                + raw.length
                + " bytes, at most "
                + RAW_BYTES_MAX
                + " can be encoded together");
      }
      byte[] deflated = deflate(raw, count, isQuick);
      return ByteBuffer.allocate(CHECKSUM_BYTES + 4 + signatures.remaining() + deflated.length)
          .put(hash.digest(), 0, CHECKSUM_BYTES)
          .putInt(signatures.remaining() / SIGNATURE_ENTRY_BYTES)
          .put(signatures.toBytes())
          .put(deflated)
          .array();
    }
  }

  /** Returns true if well-formed encoded blocks contain a signature. */
  public static boolean hasSignatures(byte[] encoded) {
    return ByteBuffer.wrap(encoded).getInt(CHECKSUM_BYTES) != 0;
  }

  /** Returns the deflated columns, preceded by their inflated length. */
  private static byte[] deflate(byte[] columns, int blocks, boolean isQuick) {
    Optional<byte[]> deduplicated = isQuick ? Optional.empty() : RepeatCodec.removeRepeats(columns);
    byte[] raw = deduplicated.orElse(columns);
    // For large amounts of pasted text, the best level saves 1% more but takes three times as long.
    boolean isLargeText = raw.length > (256 << 10) + 64L * blocks;
    int level =
        isQuick
            ? Deflater.BEST_SPEED
            : isLargeText ? Deflater.DEFAULT_COMPRESSION : Deflater.BEST_COMPRESSION;
    // One keystroke consists mostly of digests, and starting a deflater takes longer than encoding.
    boolean isTiny = blocks == 1 && raw.length <= 160;
    byte[] deflated =
        RawDeflate.deflate(raw, isTiny ? Deflater.NO_COMPRESSION : level, columns.length);
    ByteBuffer out = ByteBuffer.allocate((deduplicated.isPresent() ? 8 : 4) + deflated.length);
    deduplicated.ifPresent(_ -> out.putInt(WITHOUT_REPEATS));
    return out.putInt(raw.length).put(deflated).array();
  }

  /** Consumes the rest of the buffer and returns the inflated columns. */
  private static byte[] inflate(ByteBuffer in) {
    boolean hasRepeatsRemoved = in.remaining() >= 4 && in.getInt(in.position()) == WITHOUT_REPEATS;
    readBytes(in, hasRepeatsRemoved ? 4 : 0);
    int rawLength = readInt(in, RAW_BYTES_MAX);
    byte[] deflated = readBytes(in, in.remaining());
    return hasRepeatsRemoved
        ? RawDeflate.inflateWithRepeats(deflated, rawLength, RAW_BYTES_MAX)
        : RawDeflate.inflate(deflated, rawLength, RAW_BYTES_MAX);
  }

  /**
   * Decodes the output of {@link #write}. The returned blocks are well-formed, but only their
   * signatures can prove that their authors wrote them. Memory use is proportional to the input
   * length, regardless of the content.
   *
   * @param document the document that the blocks belong to
   * @throws MalformedException if the bytes are corrupt, or the blocks belong to another document
   */
  public static List<SignedBlock> read(DocumentId document, byte[] columns) {
    List<SignedBlock> blocks = new ArrayList<>();
    read(document, columns, _ -> Receiver.into(blocks));
    return blocks;
  }

  /** Stores decoded blocks in any form, so that a long history need not be in memory as objects. */
  public interface Receiver {
    /** Receives the next block, before the checksum of the input is known to be right. */
    void add(SignedBlock block);

    /** Returns a received block. */
    Block get(int index);

    /** Returns the CID of a received block. */
    default Cid cid(int index) {
      return get(index).cid();
    }

    /** Returns a receiver that fills an empty list. */
    static Receiver into(List<SignedBlock> blocks) {
      return new Receiver() {
        @Override
        public void add(SignedBlock block) {
          blocks.add(block);
        }

        @Override
        public Block get(int index) {
          return blocks.get(index).block();
        }
      };
    }
  }

  /** Decodes like {@link #read(DocumentId, byte[])}. The function gets the number of blocks. */
  static void read(DocumentId document, byte[] columns, IntFunction<Receiver> receiver) {
    Parts parts = Parts.of(columns);
    MessageDigest hash = newHash();
    ColumnsReader.read(
        document,
        parts.columns(),
        count -> withSignatures(receiver.apply(count), parts.signatures(), hash));
    parts.verify(hash);
  }

  /** The parts of encoded blocks, with the columns inflated. */
  private record Parts(byte[] checksum, ByteBuffer signatures, byte[] columns) {
    static Parts of(byte[] encoded) {
      ByteBuffer in = ByteBuffer.wrap(encoded);
      byte[] checksum = readBytes(in, CHECKSUM_BYTES);
      int signed = readInt(in, (in.remaining() - 4) / SIGNATURE_ENTRY_BYTES);
      ByteBuffer signatures = ByteBuffer.wrap(readBytes(in, signed * SIGNATURE_ENTRY_BYTES));
      return new Parts(checksum, signatures, inflate(in));
    }

    /** Must be called after all blocks have taken their signatures and have updated the hash. */
    void verify(MessageDigest hash) {
      if (signatures.hasRemaining()) {
        throw new MalformedException(
            "a signature of block " + signatures.getInt() + " is misplaced");
      }
      if (!Arrays.equals(checksum, Arrays.copyOf(hash.digest(), CHECKSUM_BYTES))) {
        throw new MalformedException("the blocks are not those that were written");
      }
    }
  }

  private static byte[] readBytes(ByteBuffer in, int length) {
    if (length > in.remaining()) {
      throw new MalformedException("the columns end early");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static int readInt(ByteBuffer in, int max) {
    if (in.remaining() < 4) {
      throw new MalformedException("the columns end early");
    }
    int number = in.getInt();
    if (number < 0 || number > max) {
      throw new MalformedException("a number is " + number + ", at most " + max);
    }
    return number;
  }

  private static EarlierBlocks withSignatures(
      Receiver receiver, ByteBuffer signatures, MessageDigest hash) {
    return new EarlierBlocks() {
      private int count;

      @Override
      public void add(Block block) {
        Optional<Signature> signature = Optional.empty();
        if (signatures.hasRemaining() && signatures.getInt(signatures.position()) == count) {
          int _ = signatures.getInt();
          signature = Optional.of(Signature.of(readBytes(signatures, Signature.BYTES)));
        }
        count++;
        SignedBlock signed = new SignedBlock(block, signature);
        update(hash, signed);
        receiver.add(signed);
      }

      @Override
      public Block get(int index) {
        return receiver.get(index);
      }

      @Override
      public Cid cid(int index) {
        return receiver.cid(index);
      }
    };
  }

  private static void update(
      MessageDigest hash, SignedBlock signed) { // The CID of a stub does not cover its header.
    hash.update(signed.block().isStub() ? signed.block().bytes() : signed.block().cid().bytes());
    signed.signature().ifPresent(signature -> hash.update(signature.bytes()));
  }

  private static MessageDigest newHash() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must provide SHA-256", e);
    }
  }
}
