package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Records in a reverting block which blocks it reverts (docs/spec/data.md#reverts).
 *
 * @param isUndo true for an undo or a redo, and false for a revert
 */
record RevertMarker(boolean isUndo, Cid first, Cid last) {
  private static final String REVERT = "pleachrv";
  private static final String UNDO = "pleachun";
  private static final String REWRITE = "pleachrw";
  private static final int DIGEST_BYTES = 32;

  Op toOp() {
    return Notes.toOp(
        isUndo ? UNDO : REVERT,
        ByteBuffer.allocate(2 * DIGEST_BYTES)
            .put(first.digest().bytes())
            .put(last.digest().bytes())
            .array());
  }

  static Optional<RevertMarker> in(List<Op> block) {
    return block.stream().flatMap(op -> of(op).stream()).findFirst();
  }

  private static Optional<RevertMarker> of(Op op) {
    Optional<ByteBuffer> undo = Notes.read(op, UNDO);
    return undo.or(() -> Notes.read(op, REVERT))
        .filter(bytes -> bytes.remaining() == 2 * DIGEST_BYTES)
        .map(bytes -> new RevertMarker(undo.isPresent(), readCid(bytes), readCid(bytes)));
  }

  /** Returns the note of a block that only writes values of an earlier version again. */
  static Op rewriteOf(Cid version) {
    return Notes.toOp(REWRITE, version.digest().bytes());
  }

  /** Reverses {@link #rewriteOf}. */
  static Optional<Cid> rewrittenBy(Op op) {
    return Notes.read(op, REWRITE)
        .filter(bytes -> bytes.remaining() == DIGEST_BYTES)
        .map(RevertMarker::readCid);
  }

  private static Cid readCid(ByteBuffer bytes) {
    byte[] digest = new byte[DIGEST_BYTES];
    bytes.get(digest);
    return Cid.ofBlock(Digest.of(digest));
  }
}
