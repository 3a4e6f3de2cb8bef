package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.columns.BlockRowCodec;
import dev.pleach.dag.history.internal.columns.ColumnsWriter;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects and encodes the blocks of one document for a pack or push, and decodes plain bodies.
 * Blocks use the compact encoding where possible, and otherwise the plain encoding {@code (uvarint
 * length, block bytes)*}. In both cases the signatures are encoded separately as {@code (uvarint
 * record index, 64-byte signature)*}, with ascending indexes.
 */
public final class PackContent {
  /** The maximum number of records in one pack or push. */
  static final int RECORDS_MAX = 4_096;

  private final List<SignedBlock> blocks = new ArrayList<>();
  private final BlockRowCodec compact = new BlockRowCodec();
  private boolean isPlain;
  private long plainBytes;

  /**
   * Adds a block if the body stays within the byte and record limits; the first block is always
   * added. A block that cannot be encoded compactly must start a new body, which uses the plain
   * encoding.
   */
  public boolean tryAdd(SignedBlock signed, long bytesMax) {
    Block block = signed.block();
    boolean isFirst = blocks.isEmpty();
    if (isFirst) {
      isPlain = !compact.canEncode(block);
    }
    boolean fits =
        blocks.size() < RECORDS_MAX
            && (isPlain
                ? isFirst || plainBytes + plainLength(block) <= bytesMax
                : compact.canEncode(block) && compact.addIfFits(block, bytesMax));
    if (fits) {
      blocks.add(signed);
      plainBytes += plainLength(block);
    }
    return fits;
  }

  private static long plainLength(Block block) {
    return Column.numberLength(block.length()) + (long) block.length();
  }

  int size() {
    return blocks.size();
  }

  SignedBlock get(int index) {
    return blocks.get(index);
  }

  /**
   * Returns the body in the shorter of the two encodings.
   *
   * @param isSigned specifies for each record whether its signature is included
   */
  public PackBody toBody(boolean[] isSigned) {
    byte[] signatures = signatures(isSigned);
    return isPlain || plainBytes <= compact.length()
        ? new PackBody(Message.ENC_PLAIN, 0, plainBody(), signatures)
        : new PackBody(Message.ENC_COMPACT, 0, compact.toBytes(), signatures);
  }

  /** Returns the same blocks in the columnar encoding. */
  PackBody toColumns(byte[] signatures) {
    byte[] body = ColumnsWriter.write(blocks.stream().map(SignedBlock::block).toList());
    return new PackBody(Message.ENC_COLUMNS, 0, body, signatures);
  }

  private byte[] plainBody() {
    Column body = new Column(new byte[(int) plainBytes], 0, 0);
    for (SignedBlock signed : blocks) {
      byte[] bytes = signed.block().bytes();
      body.putNumber(bytes.length);
      body.put(bytes);
    }
    return body.toBytes();
  }

  private byte[] signatures(boolean[] isSigned) {
    Column signatures = new Column();
    for (int i = 0; i < blocks.size(); i++) {
      Optional<Signature> signature = blocks.get(i).signature();
      if (isSigned[i] && signature.isPresent()) {
        signatures.putNumber(i);
        signatures.put(signature.get().bytes());
      }
    }
    return signatures.toBytes();
  }

  /** Decodes a plain body from an untrusted peer. */
  static List<PackRecord> readPlain(byte[] body, byte[] signatures) {
    List<byte[]> blocks = readBlocks(new Column(body, 0, body.length));
    Map<Integer, Signature> signed = readSignatures(signatures, blocks.size());
    List<PackRecord> records = new ArrayList<>(blocks.size());
    for (int i = 0; i < blocks.size(); i++) {
      records.add(
          new PackRecord(
              Block.decode(blocks.get(i)).map(Block::resolveStub),
              Optional.ofNullable(signed.get(i))));
    }
    return records;
  }

  /** Pairs the reconstructed blocks with the received signatures. */
  static List<PackRecord> attachSignatures(List<Block> blocks, byte[] signatures) {
    Map<Integer, Signature> signed = readSignatures(signatures, blocks.size());
    List<PackRecord> records = new ArrayList<>(blocks.size());
    for (int i = 0; i < blocks.size(); i++) {
      Optional<Signature> signature = Optional.ofNullable(signed.get(i));
      records.add(new PackRecord(new Decoded.Ok<>(blocks.get(i)), signature));
    }
    return records;
  }

  private static List<byte[]> readBlocks(Column in) {
    List<byte[]> blocks = new ArrayList<>();
    while (!in.isFullyRead()) {
      int length = (int) in.number("record length", Block.BYTES_MAX);
      if (length == 0 || length > in.remaining() || blocks.size() == RECORDS_MAX) {
        throw new MalformedException("record " + blocks.size() + " of " + length + " bytes");
      }
      blocks.add(in.take(length));
    }
    return blocks;
  }

  private static Map<Integer, Signature> readSignatures(byte[] signatures, int records) {
    Column in = new Column(signatures, 0, signatures.length);
    Map<Integer, Signature> signed = new HashMap<>();
    long last = -1;
    while (!in.isFullyRead()) {
      long index = in.number("record index", RECORDS_MAX);
      if (index <= last || index >= records || in.remaining() < Signature.BYTES) {
        throw new MalformedException("signature of record " + index);
      }
      signed.put((int) index, Signature.of(in.take(Signature.BYTES)));
      last = index;
    }
    return signed;
  }
}
