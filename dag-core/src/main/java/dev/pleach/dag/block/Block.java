package dev.pleach.dag.block;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One commit in the history of a document: an immutable envelope whose canonical bytes hash to its
 * {@link Cid}. The signature is not part of the block; see {@link SignedBlock}.
 *
 * <p>A block is encoded as one DAG-CBOR map with exactly twelve single-character keys, in this
 * order.
 *
 * <table> <caption>Fields</caption>
 * <tr><td>a</td><td>bytes(32)</td><td>author: the Ed25519 public key of one device</td></tr>
 * <tr><td>b</td><td>link or null</td><td>back: the same author's previous block in this document;
 * null if and only if s = 1</td></tr>
 * <tr><td>c</td><td>at most 16 links, sorted</td><td>authority: the heads of the member log when
 * this block was written; empty in a public database</td></tr>
 * <tr><td>d</td><td>bytes(32)</td><td>document id</td></tr>
 * <tr><td>h</td><td>uint below 2^53</td><td>height: 1 + the greatest height of p and b; 1 if there
 * are none</td></tr>
 * <tr><td>l</td><td>uint below 2^53</td><td>Lamport number of the first op: 1 + the greatest (l + n
 * - 1) of p and b; 1 if there are none</td></tr>
 * <tr><td>n</td><td>0..65,535</td><td>number of ops</td></tr>
 * <tr><td>o</td><td>at most 262,144 bytes</td><td>payload</td></tr>
 * <tr><td>p</td><td>at most 16 links, sorted</td><td>parents: the heads that the author had,
 * excluding b</td></tr>
 * <tr><td>s</td><td>1..2^32-1</td><td>sequence number in the author's chain for this
 * document</td></tr>
 * <tr><td>t</td><td>uint</td><td>payload type: 0 op columns, 1 encrypted, 2 member log entry, 128
 * to 255 types defined by applications</td></tr>
 * <tr><td>v</td><td>1</td><td>version</td></tr>
 * </table>
 *
 * <p>Links are sorted by their 36 bytes, unsigned. Two blocks are equal if their CIDs are equal.
 */
public final class Block {
  /** The maximum length of an encoded block, in bytes. */
  public static final int BYTES_MAX = 264_192;

  /** The maximum length of a payload, in bytes. */
  public static final int PAYLOAD_BYTES_MAX = 262_144;

  /** The maximum number of parents, and the maximum number of member log heads. */
  public static final int LINKS_MAX = 16;

  /** The maximum number of ops in one block. */
  public static final int OPS_MAX = 65_535;

  /** The maximum sequence number: 2^32 - 1. */
  public static final long SEQ_MAX = 0xffff_ffffL;

  /** The maximum height and the maximum Lamport number: 2^53 - 1. */
  public static final long COUNT_MAX = (1L << 53) - 1;

  /** The maximum nesting depth that the decoder accepts. A link inside a list has depth 2. */
  public static final int NESTING_MAX = 4;

  /** The only supported version of the block format. */
  public static final int VERSION = 1;

  /**
   * The payload type of op columns, which documents of maps, lists, texts and similar types use.
   */
  public static final int TYPE_OPS = 0;

  /**
   * The payload type of content that is encrypted with a key that the readers of a private database
   * have.
   */
  public static final int TYPE_SEALED = 1;

  /** The payload type of member log entries. */
  public static final int TYPE_MEMBERS = 2;

  /** The payload type of erasures, which are never encrypted. */
  public static final int TYPE_ERASURE = 3;

  /** The payload type of purge records, which contain the remaining ops of stubs. */
  public static final int TYPE_PURGE = 4;

  /**
   * The payload type of a {@linkplain #toStub stub}, whose payload is the digest of its original.
   */
  public static final int TYPE_STUB = 5;

  /**
   * The topological order used in packs: by height, then author, sequence number and digest.
   * Ancestors always come before their descendants.
   */
  public static final Comparator<Block> TOPOLOGICAL =
      Comparator.comparingLong(Block::height)
          .thenComparing(Block::author)
          .thenComparingLong(Block::seq)
          .thenComparing(Block::cid);

  private static final int DIGEST_BYTES = 32;

  private final BlockFields fields;
  private final Cid cid;
  private final int length;

  /**
   * The fields that the canonical bytes encode. They equal {@link #fields} unless this is a
   * decrypted view. The bytes are encoded on demand, which takes little longer than copying them
   * and halves the memory use.
   */
  private final BlockFields encodedFields;

  private final boolean isOpened;

  private final boolean isStub;

  private Block(BlockFields fields, byte[] bytes) {
    this(fields, Cid.ofDagCbor(bytes), bytes.length, false);
  }

  private Block(BlockFields fields, Cid cid, int length, boolean isStub) {
    this.fields = fields;
    this.cid = cid;
    this.length = length;
    this.isStub = isStub;
    encodedFields = fields;
    isOpened = false;
  }

  private Block(BlockFields plaintextFields, Block encrypted) {
    fields = plaintextFields;
    cid = encrypted.cid;
    length = encrypted.length;
    encodedFields = encrypted.encodedFields;
    isStub = encrypted.isStub;
    isOpened = true;
  }

  /**
   * Creates the next block of an author. The height and the Lamport number are computed from {@code
   * back} and the parents.
   *
   * @param author the author of the block
   * @param document the document that the block belongs to
   * @param back the author's previous block in this document, if any
   * @param parents the heads that the author has; if {@code back} is among them, it is omitted from
   *     the parents
   * @param opCount the number of ops in the payload
   * @param payload the op columns
   * @throws IllegalArgumentException if a limit is exceeded, a parent belongs to another document,
   *     or {@code back} belongs to another author
   */
  public static Block append(
      AuthorId author,
      DocumentId document,
      Optional<Block> back,
      List<Block> parents,
      int opCount,
      byte[] payload) {
    return append(author, document, back, parents, TYPE_OPS, opCount, payload);
  }

  /**
   * Creates the next block of an author with a payload of any type. Otherwise behaves like {@link
   * #append(AuthorId, DocumentId, Optional, List, int, byte[])}.
   *
   * @param payloadType the type of the payload
   */
  public static Block append(
      AuthorId author,
      DocumentId document,
      Optional<Block> back,
      List<Block> parents,
      long payloadType,
      int opCount,
      byte[] payload) {
    if (back.isPresent() && !back.get().author().equals(author)) {
      throw new IllegalArgumentException("back " + back.get().cid() + " belongs to another author");
    }
    Block previous = back.orElse(null);
    long height = previous == null ? 1 : previous.requireDocument(document).height() + 1;
    long lamport = previous == null ? 1 : previous.nextLamport();
    List<Cid> links = List.of();
    for (Block parent : parents) {
      if (!parent.equals(previous)) {
        height = Math.max(height, parent.requireDocument(document).height() + 1);
        lamport = Math.max(lamport, parent.nextLamport());
        links = links.isEmpty() ? new ArrayList<>(parents.size()) : links;
        links.add(parent.cid);
      }
    }
    return of(
        new BlockFields(
            author,
            previous == null ? Optional.empty() : Optional.of(previous.cid),
            List.of(),
            document,
            height,
            lamport,
            opCount,
            payload,
            links.size() < 2 ? links : List.copyOf(new TreeSet<>(links)),
            previous == null ? 1 : previous.seq() + 1,
            payloadType));
  }

  private Block requireDocument(DocumentId document) {
    if (!document().equals(document)) {
      throw new IllegalArgumentException("parent " + cid + " belongs to another document");
    }
    return this;
  }

  /**
   * Creates a block from the given fields. Only the limits of the format are checked, so tests can
   * build the invalid blocks that a malicious peer might send.
   */
  public static Block of(BlockFields fields) {
    byte[] bytes = BlockCodec.write(fields);
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "a block of " + bytes.length + " bytes; at most " + BYTES_MAX + " are allowed");
    }
    return new Block(fields, bytes);
  }

  /**
   * Rebuilds a block without hashing it. The caller must have computed the CID from the same
   * fields, so neither may come from untrusted input.
   *
   * @hidden
   */
  @InternalApi
  public static Block withKnownCid(BlockFields fields, Cid cid) {
    return new Block(fields, cid, BlockCodec.length(fields), false);
  }

  /**
   * Decodes untrusted bytes strictly, accepting only the canonical form of a block within all
   * limits. Every byte is decoded into a field, so encoding the fields reproduces the canonical
   * bytes.
   */
  public static Decoded<Block> decode(byte[] bytes) {
    byte[] copy = bytes.clone();
    return DagCbor.<BlockFields>decodeOpen(copy, BYTES_MAX, NESTING_MAX, BlockCodec::read)
        .map(fields -> new Block(fields, copy));
  }

  /**
   * Returns a decrypted view of this block, which has the same CID and bytes but the plaintext
   * payload. The view is only for reading; code that stores or sends blocks rejects it.
   *
   * @param plaintextFields the fields with the payload and the payload type as they were before
   *     encryption
   */
  public Block opened(BlockFields plaintextFields) {
    return new Block(plaintextFields, this);
  }

  /**
   * Returns the block as it is stored and sent: the original of a {@linkplain #opened view}, and
   * otherwise this block.
   *
   * @hidden
   */
  @InternalApi
  public Block stored() {
    return isOpened ? new Block(encodedFields, cid, length, isStub) : this;
  }

  /**
   * Returns true if this is a decrypted view: the payload is plaintext here but encrypted in {@link
   * #bytes()}.
   */
  public boolean isOpened() {
    return isOpened;
  }

  /**
   * Returns the stub that stands for this block after a purge. The stub has the CID and the header
   * of this block. Its payload type is {@link #TYPE_STUB}, and its payload is the digest of the
   * CID.
   *
   * <p>The bytes of a stub do not hash to its CID, so the author's signature does not prove its
   * header. Only a purge record does (docs/spec/purges.md).
   */
  public Block toStub() {
    BlockFields stub = encodedFields.withPayload(TYPE_STUB, cid.digest().bytes());
    return new Block(stub, cid, BlockCodec.length(stub), true);
  }

  /**
   * Interprets a decoded block: returns the stub that this block encodes, or this block if it does
   * not have the form of a stub. The caller must check a stub against a purge record.
   */
  public Block resolveStub() {
    return !isStub
            && !isOpened
            && payloadType() == TYPE_STUB
            && fields.payloadLength() == DIGEST_BYTES
        ? new Block(fields, Cid.ofBlock(Digest.of(fields.payload())), length, true)
        : this;
  }

  /** Returns true for a {@linkplain #toStub stub}, and for a decrypted view of a stub. */
  public boolean isStub() {
    return isStub;
  }

  /** Returns the CID of this block. */
  public Cid cid() {
    return cid;
  }

  /** Returns the canonical bytes in a new array. */
  public byte[] bytes() {
    return BlockCodec.write(encodedFields);
  }

  /** Returns the length of the canonical bytes. */
  public int length() {
    return length;
  }

  /** Returns all fields. */
  public BlockFields fields() {
    return fields;
  }

  /** Returns the author (field {@code a}). */
  public AuthorId author() {
    return fields.author();
  }

  /** Returns the author's previous block in this document, if any (field {@code b}). */
  public Optional<Cid> back() {
    return fields.back();
  }

  /** Returns the document id (field {@code d}). */
  public DocumentId document() {
    return fields.document();
  }

  /** Returns the height (field {@code h}). */
  public long height() {
    return fields.height();
  }

  /** Returns the Lamport number of the first op (field {@code l}). */
  public long lamport() {
    return fields.lamport();
  }

  /** Returns the number of ops (field {@code n}). */
  public int opCount() {
    return fields.opCount();
  }

  /** Returns a copy of the payload (field {@code o}). */
  public byte[] payload() {
    return fields.payload();
  }

  /** Returns the parents, excluding {@code back} (field {@code p}). */
  public List<Cid> parents() {
    return fields.parents();
  }

  /** Returns the sequence number in the author's chain (field {@code s}). */
  public long seq() {
    return fields.seq();
  }

  /** Returns the payload type (field {@code t}). */
  public long payloadType() {
    return fields.payloadType();
  }

  /** Returns the smallest Lamport number that a child of this block may have. */
  public long nextLamport() {
    return lamport() + opCount();
  }

  /**
   * Returns the blocks that this block directly depends on: the parents ({@code p}), followed by
   * the author's previous block ({@code b}) if there is one.
   */
  public List<Cid> links() {
    if (back().isEmpty()) {
      return parents();
    }
    List<Cid> links = new ArrayList<>(parents().size() + 1);
    links.addAll(parents());
    links.add(back().get());
    return links;
  }

  /**
   * Returns this block as a {@link Tip}. The block is a tip as long as no other block has it as
   * {@code back}.
   */
  public Tip tip() {
    return new Tip(author(), seq(), cid);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Block that && cid.equals(that.cid);
  }

  @Override
  public int hashCode() {
    return cid.hashCode();
  }

  @Override
  public String toString() {
    return "Block(" + cid + " h=" + height() + " s=" + seq() + " n=" + opCount() + ")";
  }
}
