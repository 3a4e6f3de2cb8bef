package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Tip;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** The content of {@link LocalDocument#version}, whose layout docs/spec/data.md specifies. */
record EncodedVersion(List<Tip> tips, boolean isWaiting) {
  private static final int ID_BYTES = 32;
  static final int TIP_BYTES = 2 * ID_BYTES + Integer.BYTES;
  private static final byte NOT_WAITING = 1;
  private static final byte WAITING = 2;

  byte[] toBytes() {
    byte[] version = new byte[offsetOf(tips.size())];
    setWaiting(version, isWaiting);
    for (int i = 0; i < tips.size(); i++) {
      setTip(version, i, tips.get(i));
    }
    return version;
  }

  /** Returns the offset of the tip with an index. */
  static int offsetOf(int index) {
    return 1 + TIP_BYTES * index;
  }

  static void setWaiting(byte[] version, boolean isWaiting) {
    version[0] = isWaiting ? WAITING : NOT_WAITING;
  }

  static void setTip(byte[] version, int index, Tip tip) {
    ByteBuffer.wrap(version, offsetOf(index), TIP_BYTES)
        .put(tip.author().bytes())
        .putInt((int) tip.seq())
        .put(tip.cid().digest().bytes());
  }

  static EncodedVersion parse(byte[] version) {
    return parse(version, _ -> true);
  }

  /** Parses only the tips whose indexes match. */
  static EncodedVersion parse(byte[] version, IntPredicate isIncluded) {
    if (version.length % TIP_BYTES != 1 || (version[0] != NOT_WAITING && version[0] != WAITING)) {
      throw new IllegalArgumentException(
          "these " + version.length + " bytes are not a version: pass the result of version()");
    }
    List<Tip> tips = new ArrayList<>();
    for (int i = 0; i < version.length / TIP_BYTES; i++) {
      if (isIncluded.test(i)) {
        ByteBuffer in = ByteBuffer.wrap(version, offsetOf(i), TIP_BYTES);
        tips.add(
            new Tip(
                AuthorId.of(readId(in)),
                Integer.toUnsignedLong(in.getInt()),
                Cid.ofBlock(Digest.of(readId(in)))));
      }
    }
    return new EncodedVersion(tips, version[0] == WAITING);
  }

  private static byte[] readId(ByteBuffer in) {
    byte[] id = new byte[ID_BYTES];
    in.get(id);
    return id;
  }
}
