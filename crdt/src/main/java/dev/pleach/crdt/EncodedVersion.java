package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Tip;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The content of {@link LocalDocument#version}, whose layout docs/spec/data.md specifies. */
record EncodedVersion(List<Tip> tips, boolean isWaiting) {
  private static final int ID_BYTES = 32;
  private static final int TIP_BYTES = 2 * ID_BYTES + Integer.BYTES;
  private static final byte NOT_WAITING = 1;
  private static final byte WAITING = 2;

  byte[] toBytes() {
    ByteBuffer out =
        ByteBuffer.allocate(1 + TIP_BYTES * tips.size()).put(isWaiting ? WAITING : NOT_WAITING);
    tips.forEach(
        tip ->
            out.put(tip.author().bytes()).putInt((int) tip.seq()).put(tip.cid().digest().bytes()));
    return out.array();
  }

  static EncodedVersion parse(byte[] version) {
    if (version.length % TIP_BYTES != 1 || (version[0] != NOT_WAITING && version[0] != WAITING)) {
      throw new IllegalArgumentException(
          "these " + version.length + " bytes are not a version: pass the result of version()");
    }
    List<Tip> tips = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(version, 1, version.length - 1); in.hasRemaining(); ) {
      tips.add(
          new Tip(
              AuthorId.of(readId(in)),
              Integer.toUnsignedLong(in.getInt()),
              Cid.ofBlock(Digest.of(readId(in)))));
    }
    return new EncodedVersion(tips, version[0] == WAITING);
  }

  private static byte[] readId(ByteBuffer in) {
    byte[] id = new byte[ID_BYTES];
    in.get(id);
    return id;
  }
}
