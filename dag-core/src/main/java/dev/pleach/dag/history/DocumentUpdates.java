package dev.pleach.dag.history;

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
import java.util.List;
import java.util.stream.Stream;

/**
 * Blocks of one document that travel as one byte array. The layout is the DAG-CBOR list {@code
 * ["pld1", scope id, idHash, root type, columns]}, with the bytes of {@link BlockColumns}.
 *
 * @param name the document
 * @param blocks the blocks, ancestors first; their signatures are not verified yet
 * @param proofs later blocks whose signatures authenticate the blocks, and that must not be merged.
 *     Proofs are the last blocks in the columns, and their number is then a sixth item of the list.
 * @hidden
 */
@InternalApi
public record DocumentUpdates(
    DocumentName name, List<SignedBlock> blocks, List<SignedBlock> proofs) {
  private static final String FORMAT = "pld1";
  private static final int ID_BYTES = 32;

  /** Copies the list. */
  public DocumentUpdates {
    blocks = List.copyOf(blocks);
    proofs = List.copyOf(proofs);
  }

  /** Creates updates without proofs. */
  public DocumentUpdates(DocumentName name, List<SignedBlock> blocks) {
    this(name, blocks, List.of());
  }

  /** Returns the blocks, followed by the proofs. */
  public List<SignedBlock> withProofs() {
    return proofs.isEmpty() ? blocks : Stream.concat(blocks.stream(), proofs.stream()).toList();
  }

  /** Encodes updates without proofs. */
  public static byte[] encode(DocumentName name, List<SignedBlock> blocks) {
    return new DocumentUpdates(name, blocks).encode();
  }

  /** Encodes these updates. */
  public byte[] encode() {
    byte[] columns = BlockColumns.write(withProofs());
    return CborWriter.write(
        columns.length + 128,
        out -> {
          out.startList(proofs.isEmpty() ? 5 : 6)
              .text(FORMAT)
              .bytes(name.scope().bytes())
              .bytes(name.idHash().bytes())
              .int64(name.rootType())
              .bytes(columns);
          if (!proofs.isEmpty()) {
            out.int64(proofs.size());
          }
          out.endList();
        });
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
      if (block.isStub() || block.payloadType() != Block.TYPE_OPS) {
        throw new MalformedException(
            "block " + block.cid() + " is not a plain edit of the document");
      }
    }
    int end =
        blocks.size()
            - (in.atEnd() ? 0 : (int) in.int64("number of proofs", 1, blocks.size() - 1L));
    in.endList();
    return new DocumentUpdates(name, blocks.subList(0, end), blocks.subList(end, blocks.size()));
  }
}
