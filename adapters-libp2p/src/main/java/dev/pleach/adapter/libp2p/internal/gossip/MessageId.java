package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;

/**
 * The id of a gossip message: its author and the author's sequence number for the message.
 *
 * <p>On the wire, the id is {@code from ‖ seqno}, as in the specification. js-libp2p uses a short
 * form that omits the first two bytes of {@code from}, which indicate that a key follows instead of
 * a hash.
 */
record MessageId(PeerId author, long seqno) implements Comparable<MessageId> {
  static final int SEQNO_BYTES = 8;

  private static final int BYTES = 38 + SEQNO_BYTES;
  private static final int OMITTED_BYTES = 2;

  private static final Comparator<MessageId> ORDER =
      Comparator.comparing(MessageId::author).thenComparingLong(MessageId::seqno);

  byte[] encode(boolean isShort) {
    ByteBuffer fullId = ByteBuffer.allocate(BYTES).put(author.multihash()).putLong(seqno);
    return isShort ? Arrays.copyOfRange(fullId.array(), OMITTED_BYTES, BYTES) : fullId.array();
  }

  /**
   * Decodes the full or the short form. Returns an empty optional for other id formats, which some
   * networks use.
   */
  static Optional<MessageId> decode(byte[] bytes) {
    byte[] fullId = isShort(bytes) ? PeerIds.concat(new byte[] {0x00, 0x24}, bytes) : bytes;
    if (fullId.length != BYTES) {
      return Optional.empty();
    }
    long seqno = ByteBuffer.wrap(fullId).getLong(BYTES - SEQNO_BYTES);
    return PeerIds.keyOf(Arrays.copyOf(fullId, BYTES - SEQNO_BYTES))
        .map(key -> new MessageId(new PeerId(key), seqno));
  }

  static boolean isShort(byte[] bytes) {
    return bytes.length == BYTES - OMITTED_BYTES;
  }

  /**
   * Compares ids in an arbitrary total order. The order keeps a hash table fast even if untrusted
   * peers choose the ids.
   */
  @Override
  public int compareTo(MessageId other) {
    return ORDER.compare(this, other);
  }
}
