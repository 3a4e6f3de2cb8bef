package dev.pleach.replica.internal.kernel.store;

import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A signed list of the stubs that one purge has made of a document's blocks (docs/spec/purges.md).
 * The record is the only block of a document of its own. Each <i>row</i> authenticates one stub,
 * and has the stub's mask and blanked ops. Only the ops are encrypted, so a relay can apply the
 * record. Not thread-safe.
 */
public final class PurgeRecord {
  /** The root type in the name of a record's document. */
  public static final int ROOT_TYPE = 18;

  public static final int ROWS_MAX = 4_096;

  /** The maximum inflated length of the masks, and of the ops, in bytes. */
  private static final int INFLATED_BYTES_MAX = 1 << 20;

  private static final String TOO_LARGE =
      "the remaining content of a commit is too large for a purge record";
  private static final int ID_BYTES = 32;

  /**
   * The heads of an attestation. No block has this digest, so an earlier release never applies an
   * attestation as a purge.
   */
  public static final Frontier ATTESTATION_HEADS =
      Frontier.of(List.of(Cid.ofBlock(Digest.of(new byte[ID_BYTES]))));

  private static final int KEY_BYTES = 16;
  private static final int ROW_WEIGHT = 200;

  /**
   * The bytes of the idHash that are derived from the record. The remaining bytes are a counter.
   */
  private static final int BOUND_NAME_BYTES = 24;

  private static final int NAME_ATTEMPTS_MAX = 1 << 24;

  /** The first 16 bytes of the SHA-256 of a stub's bytes. */
  public record StubKey(long high, long low) {
    /** Returns the key of a stub, which is also the key of its original. */
    public static StubKey of(Block block) {
      return read(ByteBuffer.wrap(Digest.sha256(block.toStub().bytes()).bytes()));
    }

    private static StubKey read(ByteBuffer in) {
      return new StubKey(in.getLong(), in.getLong());
    }
  }

  /** The lowest and the highest height of some blocks, both inclusive. */
  public record Heights(long lowest, long highest) {
    public boolean contains(long height) {
      return lowest <= height && height <= highest;
    }

    public boolean overlaps(Heights other) {
      return lowest <= other.highest && other.lowest <= highest;
    }
  }

  /** A row to be written. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Row(StubKey key, long height, PurgeMask mask, byte[] ops) {
    /** Returns the size of the row before compression. */
    public int bytes() {
      return KEY_BYTES + Integer.BYTES + mask.toBytes().length + ops.length;
    }
  }

  private final Block block;
  private final DocumentId target;
  private final long generation;
  private final List<Cid> heads = new ArrayList<>();
  private final Heights heights;
  private final Map<StubKey, Integer> indexes = new HashMap<>();
  private final List<PurgeMask> masks = new ArrayList<>();
  private final long contentsType;
  private final byte[] contents;
  private final int maskLength;

  /** The blanked ops of each row. The list is empty until the contents have been decrypted. */
  private List<byte[]> ops = List.of();

  private PurgeRecord(Block block, CborReader in) {
    this.block = block;
    in.startList();
    target = DocumentId.of(in.bytesOf("target", ID_BYTES));
    generation = in.int64("generation", 1, Block.COUNT_MAX);
    byte[] digests = in.bytes("heads", Block.PAYLOAD_BYTES_MAX);
    heads.addAll(BlockDigests.decode(digests, 0));
    heights =
        new Heights(
            in.int64("lowest", 1, Block.COUNT_MAX), in.int64("highest", 1, Block.COUNT_MAX));
    ByteBuffer keys = ByteBuffer.wrap(in.bytes("keys", KEY_BYTES * ROWS_MAX));
    ByteBuffer maskBytes =
        ByteBuffer.wrap(
            Compression.inflate(in.bytes("masks", Block.PAYLOAD_BYTES_MAX), 0, INFLATED_BYTES_MAX)
                .orElseThrow(() -> new MalformedException("the masks cannot be inflated")));
    while (keys.remaining() >= KEY_BYTES) {
      indexes.put(StubKey.read(keys), masks.size());
      masks.add(PurgeMask.read(maskBytes));
    }
    maskLength = maskBytes.position();
    contentsType = in.int64("type", 0, Block.TYPE_PURGE);
    contents = in.bytes("contents", Block.PAYLOAD_BYTES_MAX);
    in.endList();
  }

  /**
   * Decodes a record. Returns empty if the block is not the well-formed record that the name refers
   * to.
   */
  public static Optional<PurgeRecord> of(DocumentName name, Block block) {
    return isNamed(name, block) ? decode(block) : Optional.empty();
  }

  /** Returns true if a name was derived from a block that has the header of a record. */
  public static boolean isNamed(DocumentName name, Block block) {
    return name.rootType() == ROOT_TYPE
        && block.payloadType() == Block.TYPE_PURGE
        && block.opCount() == 1
        && block.links().isEmpty()
        && Backports.rangeEquals(
            name.idHash().bytes(), 0, BOUND_NAME_BYTES, hash(block), 0, BOUND_NAME_BYTES);
  }

  /**
   * Returns the inflated contents of a record that is not encrypted, or no bytes for any other
   * block.
   */
  public static byte[] plainContentsOf(Block block) {
    return decode(block)
        .filter(record -> record.contentsType == Block.TYPE_PURGE)
        .flatMap(record -> Compression.inflate(record.contents, 0, INFLATED_BYTES_MAX))
        .orElse(new byte[0]);
  }

  /** Decodes a record without checking that the record belongs to its document. */
  public static Optional<PurgeRecord> decode(Block block) {
    return block.payloadType() == Block.TYPE_PURGE
        ? DagCbor.decodeLenient(
                block.payload(), Block.PAYLOAD_BYTES_MAX, in -> new PurgeRecord(block, in))
            .value()
        : Optional.empty();
  }

  /**
   * The hash includes the member state, so that a former admin cannot invalidate a record by
   * signing it again.
   */
  private static byte[] hash(Block block) {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    Backports.writeBytes(message, block.payload());
    block
        .fields()
        .authority()
        .forEach(entry -> Backports.writeBytes(message, entry.digest().bytes()));
    return Digest.hmacSha256(block.author().bytes(), message.toByteArray()).bytes();
  }

  /**
   * Returns a name for a record. The name is derived from the record, so that no other writer can
   * replace the record. Its id sorts before the target's id, so that syncs and archives, which go
   * in id order, transfer a record before the stubs that need it.
   *
   * @param draft a block of any document, with the author, member state and payload of the record
   * @param random the number at which the search begins
   */
  public static DocumentName nameFor(DocumentName target, Block draft, long random) {
    ByteBuffer idHash = ByteBuffer.wrap(hash(draft));
    for (int attempt = 0; attempt < NAME_ATTEMPTS_MAX; attempt++) {
      DocumentName name =
          new DocumentName(
              target.scope(),
              ROOT_TYPE,
              Digest.of(idHash.putLong(BOUND_NAME_BYTES, random + attempt).array()));
      if (name.documentId().compareTo(target.documentId()) < 0) {
        return name;
      }
    }
    throw new IllegalArgumentException("no id was found that sorts before the document's id");
  }

  /**
   * Encodes the payload of a record.
   *
   * @param encrypt encrypts a block, or returns the block if the scope is public
   * @throws IllegalArgumentException if the rows do not fit into one block
   */
  public static byte[] encode(
      DocumentId target,
      long generation,
      Frontier heads,
      List<Row> rows,
      AuthorId author,
      UnaryOperator<Block> encrypt) {
    ByteBuffer keys = ByteBuffer.allocate(KEY_BYTES * rows.size());
    ByteArrayOutputStream masks = new ByteArrayOutputStream();
    ByteArrayOutputStream ops = new ByteArrayOutputStream();
    for (Row row : rows) {
      if (row.bytes() > Block.PAYLOAD_BYTES_MAX) {
        throw new IllegalArgumentException(TOO_LARGE);
      }
      keys.putLong(row.key.high).putLong(row.key.low);
      Backports.writeBytes(masks, row.mask.toBytes());
      Backports.writeBytes(ops, ByteBuffer.allocate(Integer.BYTES).putInt(row.ops.length).array());
      Backports.writeBytes(ops, row.ops);
    }
    byte[] compressed = Compression.deflate(ops.toByteArray());
    if (compressed.length > Block.PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException(TOO_LARGE);
    }
    Block contents = encrypt.apply(contentsBlock(target, author, Block.TYPE_PURGE, compressed));
    byte[] payload =
        CborWriter.write(
            256,
            out ->
                out.startList(9)
                    .bytes(target.bytes())
                    .int64(generation)
                    .bytes(heads.digests())
                    .int64(rows.stream().mapToLong(Row::height).min().orElseThrow())
                    .int64(rows.stream().mapToLong(Row::height).max().orElseThrow())
                    .bytes(keys.array())
                    .bytes(Compression.deflate(masks.toByteArray()))
                    .int64(contents.payloadType())
                    .bytes(contents.payload())
                    .endList());
    if (payload.length > Block.PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException(TOO_LARGE);
    }
    return payload;
  }

  /**
   * The contents are encrypted like a first block of the target, so that a device that lacks the
   * key merges the target again when the key arrives.
   */
  private static Block contentsBlock(DocumentId target, AuthorId author, long type, byte[] bytes) {
    return Block.append(author, target, Optional.empty(), List.of(), type, 0, bytes);
  }

  /** Returns the block of this record. */
  public Block block() {
    return block;
  }

  public DocumentId id() {
    return block.document();
  }

  /** Returns the purged document. */
  public DocumentId target() {
    return target;
  }

  /**
   * Returns a number that exceeds the generations of all records that the signer had for the
   * target.
   */
  public long generation() {
    return generation;
  }

  /** Returns the heads of the target at which the blanked items were dead. */
  public List<Cid> heads() {
    return heads;
  }

  /** Returns true if this record only supplies the content of stubs, and replaces no original. */
  public boolean isAttestation() {
    return heads.equals(ATTESTATION_HEADS.heads());
  }

  /** Returns the number of the row of a listed stub. */
  public int rowOf(StubKey key) {
    return Objects.requireNonNull(indexes.get(key));
  }

  /** Returns the heights of the listed blocks. */
  public Heights heights() {
    return heights;
  }

  public Set<StubKey> keys() {
    return indexes.keySet();
  }

  /** Returns the mask of a stub, or empty if this record does not list the stub. */
  public Optional<PurgeMask> maskOf(StubKey key) {
    return Optional.ofNullable(indexes.get(key)).map(masks::get);
  }

  /**
   * Returns a decrypted view of a stub with the mask and the ops of its row. Returns empty if this
   * record does not list the stub, or if its contents cannot be decrypted.
   */
  public Optional<Block> open(Block stub, StubKey key, UnaryOperator<Block> decrypt) {
    Integer index = indexes.get(key);
    if (index != null && ops.isEmpty()) {
      ops = readOps(decrypt.apply(contentsBlock(target, block.author(), contentsType, contents)));
    }
    return index == null || index >= ops.size()
        ? Optional.empty()
        : view(stub, masks.get(index), ops.get(index));
  }

  /**
   * Returns the view that {@link dev.pleach.crdt.Payload#of(Block)} reads, or empty if it would be
   * too large.
   */
  public static Optional<Block> view(Block stub, PurgeMask mask, byte[] ops) {
    byte[] maskBytes = mask.toBytes();
    byte[] payload =
        ByteBuffer.allocate(maskBytes.length + ops.length).put(maskBytes).put(ops).array();
    return payload.length > Block.PAYLOAD_BYTES_MAX
        ? Optional.empty()
        : Optional.of(stub.opened(stub.fields().withPayload(Block.TYPE_STUB, payload)));
  }

  private static List<byte[]> readOps(Block decrypted) {
    List<byte[]> all = new ArrayList<>();
    Optional<byte[]> inflated =
        decrypted.payloadType() == Block.TYPE_PURGE
            ? Compression.inflate(decrypted.payload(), 0, INFLATED_BYTES_MAX)
            : Optional.empty();
    ByteBuffer in = ByteBuffer.wrap(inflated.orElse(new byte[0]));
    while (in.remaining() >= Integer.BYTES && all.size() < ROWS_MAX) {
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        return List.of();
      }
      byte[] bytes = new byte[length];
      in.get(bytes);
      all.add(bytes);
    }
    return Collections.unmodifiableList(all);
  }

  /** Returns the estimated memory use in bytes. The length of encrypted ops is unknown. */
  int weight() {
    int opsLength =
        contentsType == Block.TYPE_PURGE && contents.length >= Integer.BYTES
            ? Math.max(0, Math.min(INFLATED_BYTES_MAX, ByteBuffer.wrap(contents).getInt()))
            : 4 * contents.length;
    return ROW_WEIGHT * (1 + masks.size())
        + 2 * block.length()
        + Long.BYTES * maskLength
        + opsLength;
  }
}
