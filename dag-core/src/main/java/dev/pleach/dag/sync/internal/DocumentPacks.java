package dev.pleach.dag.sync.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.pack.PackBuilder;
import dev.pleach.dag.sync.internal.pack.SendPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes and decodes the blocks of a document as self-contained packs, for callers that transfer
 * blocks without a {@link PeerSession}. A pack is the DAG-CBOR list {@code [root type, idHash(32),
 * enc, rawLen, body, sigs]}. The last four fields are those of the PACK message
 * (docs/spec/wire.md).
 */
public final class DocumentPacks {
  /** The maximum length of a pack in bytes. */
  public static final int BYTES_MAX = 327_680;

  private static final int FIELDS = 6;
  private static final int NESTING_MAX = 2;
  private static final int ID_BYTES = 32;
  private static final int BODY_BYTES_MAX = BYTES_MAX - 64;

  private DocumentPacks() {}

  /** The decoded contents of a pack. The blocks have not been validated. */
  public record Part(DocumentName name, List<PackRecord> records) {
    /** Copies the list. */
    public Part {
      records = List.copyOf(records);
    }
  }

  /**
   * Encodes blocks into a small number of packs, ancestors before descendants. Signatures are
   * included where they are needed. If the author's next signed block is not among the given
   * blocks, the blocks before it remain unauthenticated until that block arrives.
   *
   * @param blocks blocks of this document, without duplicates, in any order
   */
  public static List<byte[]> write(DocumentName name, Collection<SignedBlock> blocks) {

    DocumentView view = new BlockSubsetView(name, blocks);
    SendPlan plan = new SendPlan(view);
    plan.add(Chains.sorted(view, blocks.stream().map(one -> one.block().cid()).toList()));
    List<byte[]> packs = new ArrayList<>();
    while (!plan.isEmpty()) {
      PackBody pack = PackBuilder.build(view, plan, BODY_BYTES_MAX);
      packs.add(
          DagCbor.encode(
              Value.of(
                  List.of(
                      Value.of(name.rootType()),
                      Value.of(name.idHash().bytes()),
                      Value.of(pack.enc()),
                      Value.of(pack.rawLength()),
                      Value.of(pack.body()),
                      Value.of(pack.signatures())))));
    }
    return packs;
  }

  /**
   * Decodes a pack from an untrusted source.
   *
   * <p>The result may contain {@linkplain Block#isStub stubs}. The bytes of a stub do not hash to
   * its CID, so a signature does not prove its header. The caller must check each stub against a
   * purge record, or reject the stub.
   *
   * @param scope the scope that contains the document
   */
  public static Decoded<Part> read(ScopeId scope, byte[] pack) {
    return DagCbor.decodeOpen(
        pack, BYTES_MAX, NESTING_MAX, reader -> decodePart(scope, reader.value(NESTING_MAX)));
  }

  private static Part decodePart(ScopeId scope, Value value) {
    if (!(value instanceof Value.ListValue list)
        || list.values().size() < FIELDS
        || !(list.values().get(0) instanceof Value.Int root)
        || !(list.values().get(1) instanceof Value.ByteString idHash)
        || !(list.values().get(2) instanceof Value.Int enc)
        || !(list.values().get(3) instanceof Value.Int rawLength)
        || !(list.values().get(4) instanceof Value.ByteString body)
        || !(list.values().get(5) instanceof Value.ByteString signatures)
        || idHash.length() != ID_BYTES) {
      throw new MalformedException("the pack does not have the expected fields");
    }
    int rootType = (int) checkRange(root, 0xff);
    DocumentName name = new DocumentName(scope, rootType, Digest.of(idHash.bytes()));
    PackBody read =
        new PackBody(
            checkRange(enc, 0xff),
            checkRange(rawLength, 1 << 30),
            body.bytes(),
            signatures.bytes());
    if (!read.isSupported()) {
      throw new MalformedException(
          "the pack has encoding " + read.enc() + ", which requires a later release");
    }
    Decoded<List<PackRecord>> records = read.read(name.documentId());
    records
        .refusal()
        .ifPresent(
            reason -> {
              throw new MalformedException(reason);
            });
    return new Part(name, records.orThrow());
  }

  private static long checkRange(Value.Int number, long max) {
    if (number.big().signum() < 0
        || number.big().bitLength() > 62
        || number.big().longValue() > max) {
      throw new MalformedException("the pack contains the out-of-range number " + number.big());
    }
    return number.big().longValue();
  }

  /** A view of a subset of a document's blocks, with only the operations needed to build packs. */
  private static final class BlockSubsetView implements DocumentView {
    private final DocumentName name;
    private final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>();

    BlockSubsetView(DocumentName name, Collection<SignedBlock> blocks) {
      this.name = name;
      blocks.forEach(one -> this.blocks.put(one.block().cid(), one));
    }

    @Override
    public DocumentId id() {
      return name.documentId();
    }

    @Override
    public DocumentName name() {
      return name;
    }

    @Override
    public Frontier heads() {
      throw new UnsupportedOperationException("a subset of blocks has no heads");
    }

    @Override
    public List<Tip> tips() {
      throw new UnsupportedOperationException("a subset of blocks has no tips");
    }

    @Override
    public long blockCount() {
      return blocks.size();
    }

    @Override
    public boolean known(Cid cid) {
      return blocks.containsKey(cid);
    }

    @Override
    public List<Cid> at(AuthorId author, long seq) {
      return blocks.values().stream()
          .map(SignedBlock::block)
          .filter(block -> block.seq() == seq && block.author().equals(author))
          .map(block -> block.cid())
          .toList();
    }

    @Override
    public Optional<SignedBlock> block(Cid cid) {
      return Optional.ofNullable(blocks.get(cid));
    }
  }
}
