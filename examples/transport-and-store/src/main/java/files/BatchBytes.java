package files;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes a batch as four lists, each prefixed with its length. */
final class BatchBytes {
  private static final int DIGEST_BYTES = 32;
  private static final int ABSENT = -1;

  private BatchBytes() {}

  static byte[] write(Batch batch) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeInt(batch.blocks().size());
      for (SignedBlock block : batch.blocks()) {
        write(out, Optional.of(block.block().bytes()));
        write(out, block.signature().map(Signature::bytes));
      }
      out.writeInt(batch.headMoves().size());
      for (HeadMove move : batch.headMoves()) {
        write(out, Optional.of(move.document().bytes()));
        write(out, Optional.of(move.expected().digests()));
        write(out, Optional.of(move.next().digests()));
      }
      out.writeInt(batch.indexRows().size());
      for (IndexRow row : batch.indexRows()) {
        out.writeUTF(row.index());
        write(out, Optional.of(row.key()));
        write(out, row.value());
      }
      out.writeInt(batch.states().size());
      for (StateRecord state : batch.states()) {
        out.writeUTF(state.name());
        write(out, state.value());
      }
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory cannot fail", e);
    }
    return bytes.toByteArray();
  }

  private static void write(DataOutputStream out, Optional<byte[]> bytes) throws IOException {
    out.writeInt(bytes.map(present -> present.length).orElse(ABSENT));
    out.write(bytes.orElse(new byte[0]));
  }

  static Batch read(byte[] bytes) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    List<SignedBlock> blocks = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      Block block = Block.decode(present(in)).orThrow();
      blocks.add(new SignedBlock(block, bytes(in).map(Signature::of)));
    }
    List<HeadMove> moves = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      moves.add(new HeadMove(DocumentId.of(present(in)), frontier(in), frontier(in)));
    }
    List<IndexRow> rows = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      rows.add(new IndexRow(in.readUTF(), present(in), bytes(in)));
    }
    List<StateRecord> states = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      states.add(new StateRecord(in.readUTF(), bytes(in)));
    }
    return new Batch(blocks, moves, rows, states);
  }

  private static Optional<byte[]> bytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    return length == ABSENT ? Optional.empty() : Optional.of(in.readNBytes(length));
  }

  private static byte[] present(DataInputStream in) throws IOException {
    return bytes(in).orElseThrow(() -> new IOException("a value is missing"));
  }

  private static Frontier frontier(DataInputStream in) throws IOException {
    byte[] digests = present(in);
    List<Cid> heads = new ArrayList<>();
    for (int at = 0; at < digests.length; at += DIGEST_BYTES) {
      heads.add(Cid.ofBlock(Digest.of(Arrays.copyOfRange(digests, at, at + DIGEST_BYTES))));
    }
    return Frontier.of(heads);
  }
}
