package dev.pleach.dag.history.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.NewerVersionException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Blocks of one document that travel as one byte array. The layout is the DAG-CBOR list {@code
 * ["pld2", scope id, idHash, root type, columns]}, with the bytes of {@link BlockColumns}. The
 * digit is the version, and version 1 has the same layout.
 *
 * @param name the document
 * @param blocks the blocks, ancestors first; their signatures are not verified yet
 * @param proofs later blocks whose signatures authenticate the blocks, and that must not be merged.
 *     Proofs are the last blocks in the columns, and their number is then a sixth item of the list.
 */
public record DocumentUpdates(
    DocumentName name, List<SignedBlock> blocks, List<SignedBlock> proofs) {
  private static final String MAGIC = "pld";
  private static final int VERSION = 2;
  private static final String FORMAT = MAGIC + VERSION;

  /** The offset of the format, after the headers of the list and of the string. */
  private static final int FORMAT_OFFSET = 2;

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

  /** Encodes the blocks of a writer as updates without proofs. */
  public static byte[] encode(DocumentName name, BlockColumns.Writer blocks) {
    return encode(new Envelope(name, blocks.finish(false), 0));
  }

  /** Encodes these updates. */
  public byte[] encode() {
    return encode(new Envelope(name, BlockColumns.write(withProofs()), proofs.size()));
  }

  private static byte[] encode(Envelope envelope) {
    DocumentName name = envelope.name();
    byte[] columns = envelope.columns();
    return CborWriter.write(
        columns.length + 128,
        out -> {
          out.startList(envelope.proofCount() == 0 ? 5 : 6)
              .text(FORMAT)
              .bytes(name.scope().bytes())
              .bytes(name.idHash().bytes())
              .int64(name.rootType())
              .bytes(columns);
          if (envelope.proofCount() > 0) {
            out.int64(envelope.proofCount());
          }
          out.endList();
        });
  }

  /** Returns true if bytes begin like any version of this format. */
  public static boolean isEncoded(byte[] bytes) {
    return versionOf(bytes) > 0;
  }

  /** Returns the digit of the version, or a number below 1 for bytes of another format. */
  private static int versionOf(byte[] bytes) {
    return bytes.length >= FORMAT_OFFSET + FORMAT.length()
            && new String(bytes, FORMAT_OFFSET, MAGIC.length(), StandardCharsets.US_ASCII)
                .equals(MAGIC)
        ? Character.digit(bytes[FORMAT_OFFSET + MAGIC.length()], 10)
        : 0;
  }

  /**
   * Decodes untrusted bytes. Only plain edits are accepted, and no encrypted or purged blocks.
   *
   * @throws NewerVersionException if a later release has written the bytes
   */
  public static Decoded<DocumentUpdates> decode(byte[] bytes) {
    List<SignedBlock> all = new ArrayList<>();
    try {
      Header header = read(bytes, _ -> BlockColumns.Receiver.into(all));
      all.forEach(signed -> requirePlain(signed.block()));
      return new Decoded.Ok<>(
          new DocumentUpdates(
              header.name(),
              all.subList(0, header.blockCount()),
              all.subList(header.blockCount(), all.size())));
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  /** Throws a {@link MalformedException} for an encrypted or purged block. */
  public static void requirePlain(Block block) {
    if (block.isStub() || block.payloadType() != Block.TYPE_OPS) {
      throw new MalformedException("block " + block.cid() + " is not a plain edit of the document");
    }
  }

  /**
   * Describes encoded updates.
   *
   * @param name the document
   * @param blockCount the number of blocks before the proofs
   */
  public record Header(DocumentName name, int blockCount) {}

  private record Envelope(DocumentName name, byte[] columns, int proofCount) {}

  /**
   * Passes the blocks and proofs of untrusted bytes to a receiver, one at a time.
   *
   * @throws MalformedException if the bytes are corrupt
   * @throws NewerVersionException if a later release has written the bytes
   */
  public static Header read(byte[] bytes, Function<Header, BlockColumns.Receiver> receiver) {
    NewerVersionException.check("the document", versionOf(bytes), VERSION);
    Decoded<Envelope> decoded =
        isEncoded(bytes)
            ? DagCbor.decodeOpen(bytes, bytes.length, 2, DocumentUpdates::readEnvelope)
            : new Decoded.Bad<>("the bytes have another format");
    Envelope envelope =
        decoded.value().orElseThrow(() -> new MalformedException(decoded.refusal().orElseThrow()));
    Header[] header = new Header[1];
    BlockColumns.read(
        envelope.name().documentId(),
        envelope.columns(),
        count -> {
          if (envelope.proofCount() >= Math.max(1, count)) {
            throw new MalformedException(
                envelope.proofCount() + " proofs among " + count + " blocks");
          }
          header[0] = new Header(envelope.name(), count - envelope.proofCount());
          return receiver.apply(header[0]);
        });
    return header[0];
  }

  private static Envelope readEnvelope(CborReader in) {
    in.startList();
    if (!in.text("format", FORMAT.length()).startsWith(MAGIC)) {
      throw new MalformedException("the bytes have another format");
    }
    ScopeId scope = ScopeId.of(in.bytesOf("scope", ID_BYTES));
    Digest idHash = Digest.of(in.bytesOf("idHash", ID_BYTES));
    DocumentName name = new DocumentName(scope, (int) in.int64("root type", 0, 255), idHash);
    byte[] columns = in.bytes("columns", Integer.MAX_VALUE);
    int proofCount = in.atEnd() ? 0 : (int) in.int64("number of proofs", 1, Integer.MAX_VALUE);
    in.endList();
    return new Envelope(name, columns, proofCount);
  }
}
