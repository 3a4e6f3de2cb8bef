package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.store.BlockDigests;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The heads of a member log with which the stored documents were evaluated. The encoding is the
 * digests of the heads (32 bytes each) and the semantics version (4).
 *
 * @param hasOtherSemantics true if a release with another semantics version has evaluated the
 *     documents
 */
record EvaluatedHeads(List<Cid> heads, boolean hasOtherSemantics) {
  private static final int ID_BYTES = 32;

  /** Reads a state record. A missing or empty record has no heads. */
  static EvaluatedHeads read(Store store, String record) {
    byte[] bytes = store.states().get(record).orElse(new byte[0]);
    if (bytes.length > 0 && bytes.length % ID_BYTES != Integer.BYTES) {
      throw new CorruptDataException("state record " + record + " is corrupt");
    }
    List<Cid> heads = BlockDigests.decode(bytes, 0);
    return new EvaluatedHeads(heads, bytes.length > 0 && !Arrays.equals(bytes, encode(heads)));
  }

  static byte[] encode(List<Cid> heads) {
    ByteBuffer bytes = ByteBuffer.allocate(heads.size() * ID_BYTES + Integer.BYTES);
    heads.forEach(head -> bytes.put(head.digest().bytes()));
    return bytes.putInt(StoreFormat.SEMANTICS_VERSION).array();
  }

  boolean isCurrent(LocalMemberLog log) {
    return !hasOtherSemantics && heads.equals(log.log().heads());
  }

  /**
   * Returns the state at the heads, or the empty state if this release cannot reproduce the
   * evaluation.
   */
  MemberState state(LocalMemberLog log) {
    return log.log().at(!hasOtherSemantics && log.log().knows(heads) ? heads : List.of());
  }
}
