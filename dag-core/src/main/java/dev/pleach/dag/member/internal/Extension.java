package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A statement in the member log that earlier releases ignore. Those releases reject new kinds of
 * entries, so the statement is stored in the revocation of an invite that was never usable
 * (docs/spec/members.md#extensions).
 *
 * @param entry the block that contains the statement
 * @param payload unencrypted bytes that the type defines; a reader must tolerate any content
 */
public record Extension(Cid entry, Type type, Value.ByteString payload) {
  /** The maximum length of a payload. */
  public static final int BYTES_MAX = 200_000;

  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final int ITEM_BYTES = Seen.PREFIX_BYTES - Short.BYTES;

  /** The meaning of a payload. The ordinals are stored. */
  public enum Type {
    /** Lists further blocks of a member. */
    AMENDMENT,
    /** Names invites that have expired. */
    EXPIRED_INVITES,
    /** Sets the rules of collections. */
    RULES,

    /** Asks for a change in the author's own account. Any member may write this type. */
    REQUEST,

    /** Sets the address of a host. A relay may write this type about its own member's devices. */
    HOST,
    /** Proposes an amendment. Any member may write this type. */
    PROPOSAL
  }

  static RevocationCutoff encode(Type type, byte[] payload) {
    if (payload.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "an extension has at most " + BYTES_MAX + " bytes, got " + payload.length);
    }
    byte[] all =
        ByteBuffer.allocate(HEADER_BYTES + payload.length)
            .put((byte) type.ordinal())
            .putInt(payload.length)
            .put(payload)
            .array();
    List<byte[]> items = new ArrayList<>();
    for (int at = 0; at < all.length; at += ITEM_BYTES) {
      items.add(
          ByteBuffer.allocate(Seen.PREFIX_BYTES)
              .putShort((short) items.size())
              .put(all, at, Math.min(ITEM_BYTES, all.length - at))
              .array());
    }
    return RevocationCutoff.NONE.with(CutoffMarker.EXTENSION, items);
  }

  static Optional<Extension> decode(Cid entry, RevocationCutoff cutoff) {
    byte[] items = cutoff.items(CutoffMarker.EXTENSION).orElse(new byte[0]);
    ByteBuffer all = ByteBuffer.allocate(items.length / Seen.PREFIX_BYTES * ITEM_BYTES);
    for (int at = 0; at < items.length; at += Seen.PREFIX_BYTES) {
      all.put(items, at + Short.BYTES, ITEM_BYTES);
    }
    if (items.length == 0
        || (all.get(0) & 0xff) >= Type.values().length
        || all.getInt(1) < 0
        || all.getInt(1) > all.capacity() - HEADER_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        new Extension(
            entry,
            Type.values()[all.get(0)],
            (Value.ByteString)
                Value.of(
                    Arrays.copyOfRange(all.array(), HEADER_BYTES, HEADER_BYTES + all.getInt(1)))));
  }
}
