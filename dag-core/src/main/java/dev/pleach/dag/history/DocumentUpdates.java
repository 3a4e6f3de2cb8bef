package dev.pleach.dag.history;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Blocks of one document that travel as one byte array. The layout is the DAG-CBOR list {@code
 * ["pld1", scope id, idHash, root type, columns]}, with the bytes of {@link BlockColumns}.
 *
 * @param name the document
 * @param blocks the blocks, ancestors first; their signatures are not verified yet
 * @hidden
 */
@InternalApi
public record DocumentUpdates(DocumentName name, List<SignedBlock> blocks) {
  private static final String FORMAT = "pld1";
  private static final int ID_BYTES = 32;

  /** Copies the list. */
  public DocumentUpdates {
    blocks = List.copyOf(blocks);
  }

  /** Encodes blocks, and omits each signature that a later signature makes unnecessary. */
  public static byte[] encode(DocumentName name, List<SignedBlock> blocks) {
    byte[] columns = BlockColumns.write(withoutNeedlessSignatures(blocks));
    return CborWriter.write(
        columns.length + 128,
        out ->
            out.startList(5)
                .text(FORMAT)
                .bytes(name.scope().bytes())
                .bytes(name.idHash().bytes())
                .int64(name.rootType())
                .bytes(columns)
                .endList());
  }

  /**
   * A block with the number and size of the encoded blocks of its chain up to and including the
   * block.
   */
  private record Position(@Nullable Cid cid, int blocks, long bytes) {
    static final Position START = new Position(null, 0, 0);
  }

  private record Chain(Position end, Position lastSigned, Position lastKept) {
    static final Chain EMPTY = new Chain(Position.START, Position.START, Position.START);
  }

  /**
   * Keeps the last signature of each chain, and those that the limits of {@link SignedBlock}
   * require.
   */
  private static List<SignedBlock> withoutNeedlessSignatures(List<SignedBlock> blocks) {
    Map<Cid, Chain> chains = new HashMap<>();
    Set<Cid> continued = new HashSet<>();
    Set<Cid> kept = new HashSet<>();
    for (SignedBlock signed : blocks) {
      Block block = signed.block();
      block.back().ifPresent(continued::add);
      Chain chain = block.back().map(chains::get).orElse(Chain.EMPTY);
      Position end =
          new Position(block.cid(), chain.end().blocks() + 1, chain.end().bytes() + block.length());
      Position lastKept = chain.lastKept();
      if (end.blocks() - lastKept.blocks() > SignedBlock.UNSIGNED_MAX
          || end.bytes() - lastKept.bytes() > SignedBlock.UNSIGNED_BYTES_MAX) {
        lastKept = chain.lastSigned();
        Optional.ofNullable(lastKept.cid()).ifPresent(kept::add);
      }
      chains.put(
          block.cid(),
          new Chain(end, signed.signature().isPresent() ? end : chain.lastSigned(), lastKept));
    }
    continued.removeAll(kept);
    return blocks.stream()
        .map(
            one ->
                continued.contains(one.block().cid())
                    ? new SignedBlock(one.block(), Optional.empty())
                    : one)
        .toList();
  }

  /** Returns true if bytes begin like this format. */
  public static boolean isEncoded(byte[] bytes) {
    return new String(
            bytes, 0, Math.min(bytes.length, 2 + FORMAT.length()), StandardCharsets.ISO_8859_1)
        .endsWith(FORMAT);
  }

  /** Decodes untrusted bytes. Only plain edits are accepted, and no encrypted or purged blocks. */
  public static Decoded<DocumentUpdates> decode(byte[] bytes) {
    return isEncoded(bytes)
        ? DagCbor.decodeOpen(bytes, bytes.length, 2, DocumentUpdates::read)
        : new Decoded.Bad<>("the bytes have another format");
  }

  private static DocumentUpdates read(CborReader in) {
    in.startList();
    if (!in.text("format", FORMAT.length()).equals(FORMAT)) {
      throw new MalformedException("the bytes have another format");
    }
    ScopeId scope = ScopeId.of(in.bytesOf("scope", ID_BYTES));
    Digest idHash = Digest.of(in.bytesOf("idHash", ID_BYTES));
    DocumentName name = new DocumentName(scope, (int) in.int64("root type", 0, 255), idHash);
    List<SignedBlock> blocks =
        BlockColumns.read(name.documentId(), in.bytes("columns", Integer.MAX_VALUE));
    for (SignedBlock signed : blocks) {
      Block block = signed.block();
      if (block.isStub()
          || block.payloadType() != Block.TYPE_OPS
          || !block.document().equals(name.documentId())) {
        throw new MalformedException(
            "block " + block.cid() + " is not a plain edit of the document");
      }
    }
    in.endList();
    return new DocumentUpdates(name, blocks);
  }
}
