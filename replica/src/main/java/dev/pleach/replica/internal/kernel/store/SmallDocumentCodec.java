package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Encodes and decodes the four rows of a small document: header, body, locator and change. {@code
 * docs/spec/store-format.md} specifies the layouts. Not thread-safe.
 *
 * <p>The keys contain only an <i>id prefix</i>, the first 8 bytes of the document id. At most one
 * small document has a given prefix.
 */
final class SmallDocumentCodec {
  static final String HEADERS = StoreSchema.Tables.SMALL_HEADERS;
  static final String BODIES = StoreSchema.Tables.SMALL_BODIES;
  static final String LOCATORS = StoreSchema.Tables.SMALL_LOCATORS;
  static final String CHANGES = StoreSchema.Tables.SMALL_CHANGES;

  private static final int ID_BYTES = 32;
  private static final int KEY_BYTES = 16;
  private static final DocumentTable VIEW_KEYS = DocumentTable.VIEW_KEYS;

  private final IdAliases aliases;

  SmallDocumentCodec(IdAliases aliases) {
    this.aliases = aliases;
  }

  /** Returns the start of all header keys and change keys of the scope with an alias. */
  static RowWriter scopePrefix(byte[] scopeAlias) {
    return new RowWriter(KEY_BYTES).sized(scopeAlias);
  }

  static byte[] headerKey(byte[] scopeAlias, long idPrefix) {
    return scopePrefix(scopeAlias).fixed(idPrefix, Long.BYTES).toBytes();
  }

  static byte[] changeKey(byte[] scopeAlias, long sequence, long idPrefix) {
    return scopePrefix(scopeAlias).sortable(sequence).fixed(idPrefix, Long.BYTES).toBytes();
  }

  static byte[] locatorKey(long idPrefix) {
    return ByteBuffer.allocate(Long.BYTES).putLong(idPrefix).array();
  }

  static byte[] bodyKey(SmallDocument document) {
    return new RowWriter(KEY_BYTES)
        .sortable(document.bodySequence())
        .fixed(document.id().prefix64(), Long.BYTES)
        .toBytes();
  }

  /** Returns the id prefix with which the keys of all four tables end. */
  static long idPrefixOf(byte[] key) {
    if (key.length < Long.BYTES) {
      throw new CorruptDataException("a key of the store is truncated");
    }
    return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
  }

  /**
   * Returns the rows that replace one state of a document with another, except for a new body. An
   * empty state means that the document is not a small document.
   */
  List<IndexRow> transition(Optional<SmallDocument> before, Optional<SmallDocument> after) {
    SmallDocument document = after.orElseGet(before::orElseThrow);
    byte[] scope = aliases.findOrAdd(document.entry().name().scope().bytes());
    long idPrefix = document.id().prefix64();
    List<IndexRow> rows = new ArrayList<>(4);
    if (after.isPresent()) {
      rows.add(encodeHeader(headerKey(scope, idPrefix), document));
    } else {
      rows.add(IndexRow.delete(HEADERS, headerKey(scope, idPrefix)));
      rows.add(IndexRow.delete(BODIES, bodyKey(document)));
    }
    if (before.isPresent() != after.isPresent()) {
      rows.add(new IndexRow(LOCATORS, locatorKey(idPrefix), after.map(_ -> scope)));
    }
    long oldChange = before.map(one -> one.entry().lastChange()).orElse(0L);
    long newChange = after.map(one -> one.entry().lastChange()).orElse(0L);
    if (oldChange != newChange && oldChange > 0) {
      rows.add(IndexRow.delete(CHANGES, changeKey(scope, oldChange, idPrefix)));
    }
    if (oldChange != newChange && newChange > 0) {
      rows.add(IndexRow.put(CHANGES, changeKey(scope, newChange, idPrefix), new byte[0]));
    }
    return rows;
  }

  private IndexRow encodeHeader(byte[] key, SmallDocument document) {
    DocumentRows.Entry entry = document.entry();
    RowWriter out = new RowWriter(128);
    out.fixed(entry.name().rootType(), 1).bytes(entry.name().idHash().bytes());
    out.varint(entry.blockCount()).varint(entry.lastChange()).varint(document.bodySequence());
    out.varint(withFlag(document.tips().size(), document.viewKeys().isPresent()));
    for (DocumentRows.BlockPosition position : document.tips()) {
      Tip tip = position.tip();
      out.sized(aliases.findOrAdd(tip.author().bytes())).varint(tip.seq());
      out.bytes(tip.cid().digest().bytes());
      out.varint(withFlag(position.ordinal(), document.heads().contains(tip.cid())));
    }
    for (byte[] viewKey : document.viewKeys().orElse(List.of())) {
      byte[] view = new byte[ID_BYTES];
      System.arraycopy(viewKey, 0, view, 0, VIEW_KEYS.idStart);
      out.sized(aliases.findOrAdd(view));
      out.sized(Arrays.copyOfRange(viewKey, VIEW_KEYS.idEnd, viewKey.length));
    }
    return out.toCheckedRow(HEADERS, key);
  }

  private static long withFlag(long number, boolean flag) {
    return 2 * number + (flag ? 1 : 0);
  }

  /** Decodes a header, or throws {@link CorruptDataException}. */
  SmallDocument decodeHeader(byte[] key, byte[] value) {
    RowReader in = RowReader.checked(HEADERS, key, value);
    ScopeId scope = ScopeId.of(aliases.resolve(new RowReader(key).sized()));
    DocumentName name = new DocumentName(scope, (int) in.fixed(1), Digest.of(in.bytes(ID_BYTES)));
    DocumentId id = name.documentId();
    long blockCount = in.varint();
    var entry = new DocumentRows.Entry(name, blockCount, blockCount, in.varint());
    long bodySequence = in.varint();
    long tipCountAndFlag = in.varint();
    List<DocumentRows.BlockPosition> tips = new ArrayList<>(1);
    List<Cid> heads = new ArrayList<>(1);
    while (tips.size() < tipCountAndFlag / 2) {
      AuthorId author = AuthorId.of(aliases.resolve(in.sized()));
      Tip tip = new Tip(author, in.varint(), Cid.ofBlock(Digest.of(in.bytes(ID_BYTES))));
      long ordinalAndFlag = in.varint();
      tips.add(new DocumentRows.BlockPosition(tip, ordinalAndFlag / 2));
      if (ordinalAndFlag % 2 == 1) {
        heads.add(tip.cid());
      }
    }
    Optional<List<byte[]>> viewKeys =
        tipCountAndFlag % 2 == 1 ? Optional.of(decodeViewKeys(in, id)) : Optional.empty();
    return new SmallDocument(id, entry, Frontier.of(heads), tips, viewKeys, bodySequence);
  }

  private List<byte[]> decodeViewKeys(RowReader in, DocumentId id) {
    List<byte[]> keys = new ArrayList<>(1);
    while (in.hasMore()) {
      byte[] view = aliases.resolve(in.sized());
      byte[] key = in.sized();
      ByteBuffer full = ByteBuffer.allocate(VIEW_KEYS.idEnd + key.length);
      keys.add(full.put(view, 0, VIEW_KEYS.idStart).put(id.bytes()).put(key).array());
    }
    return keys;
  }

  /** Encodes blocks for which {@link SmallDocument#fitsIntoBody} is true. */
  IndexRow encodeBody(SmallDocument document, List<SignedBlock> blocks) {
    RowWriter out = new RowWriter(blocks.get(0).block().length() + 128 * (blocks.size() - 1));
    List<Cid> earlier = new ArrayList<>(blocks.size());
    for (SignedBlock signed : blocks) {
      Block block = signed.block();
      out.sized(aliases.findOrAdd(block.author().bytes())).varint(block.seq());
      block.back().ifPresent(back -> out.varint(earlier.indexOf(back)));
      out.varint(block.parents().size());
      block.parents().forEach(parent -> out.varint(earlier.indexOf(parent)));
      List<Cid> authority = block.fields().authority();
      out.varint(authority.size());
      authority.forEach(entry -> out.sized(aliases.findOrAdd(entry.digest().bytes())));
      out.varint(block.height()).varint(block.lamport()).varint(block.opCount());
      out.varint(block.payloadType()).sized(block.payload());
      out.sized(signed.signature().map(Signature::bytes).orElse(new byte[0]));
      earlier.add(block.cid());
    }
    return out.toCheckedRow(BODIES, bodyKey(document));
  }

  /**
   * Decodes a body.
   *
   * @throws CorruptDataException unless the blocks hash to the heads in the header
   */
  List<SignedBlock> decodeBody(SmallDocument document, byte[] value) {
    RowReader in = RowReader.checked(BODIES, bodyKey(document), value);
    List<SignedBlock> blocks = new ArrayList<>(2);
    try {
      while (in.hasMore()) {
        Block block = decodeBlock(in, document.id(), blocks);
        Optional<byte[]> signature = Optional.of(in.sized()).filter(bytes -> bytes.length > 0);
        blocks.add(new SignedBlock(block, signature.map(Signature::of)));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new CorruptDataException("the blocks of " + document.id() + " are malformed", e);
    }
    if (!SmallDocument.headsOf(blocks).equals(document.heads())) {
      throw new CorruptDataException("the blocks of " + document.id() + " have other heads");
    }
    return blocks;
  }

  private Block decodeBlock(RowReader in, DocumentId id, List<SignedBlock> earlier) {
    Supplier<Cid> link = () -> earlier.get((int) in.varint()).block().cid();
    AuthorId author = AuthorId.of(aliases.resolve(in.sized()));
    long seq = in.varint();
    Optional<Cid> back = seq > 1 ? Optional.of(link.get()) : Optional.empty();
    List<Cid> parents = decodeList(in, link);
    List<Cid> authority = decodeList(in, () -> Cid.ofBlock(Digest.of(aliases.resolve(in.sized()))));
    long height = in.varint();
    long lamport = in.varint();
    int opCount = (int) in.varint();
    long type = in.varint();
    return Block.of(
        new BlockFields(
            author, back, authority, id, height, lamport, opCount, in.sized(), parents, seq, type));
  }

  private static List<Cid> decodeList(RowReader in, Supplier<Cid> next) {
    List<Cid> all = new ArrayList<>(0);
    for (long left = in.varint(); left > 0; left--) {
      all.add(next.get());
    }
    return all;
  }
}
