package dev.pleach.mvds.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Stores the messages of all groups by id. */
final class MessageTable {
  private static final String INDEX = "mvds-message";
  private static final int HEADER_BYTES = Long.BYTES + 32;

  private final Rows rows;

  MessageTable(Rows rows) {
    this.rows = rows;
  }

  /**
   * A stored message.
   *
   * @param number the position in the log of its group; 0 while the message waits for its parents
   * @param sender the author
   * @param bytes the encoded message as it was received
   */
  @SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
  record Stored(long number, PeerId sender, byte[] bytes) {
    WireMessage message() {
      return WireMessage.parse(bytes);
    }

    Stored at(long place) {
      return new Stored(place, sender, bytes);
    }
  }

  boolean holds(Digest id) {
    return rows.get(INDEX, id.bytes()).isPresent();
  }

  Optional<Stored> find(Digest id) {
    return rows.get(INDEX, id.bytes()).map(MessageTable::read);
  }

  Stored get(Digest id) {
    return find(id).orElseThrow(() -> new IllegalStateException("no message " + id.hex()));
  }

  private static Stored read(byte[] value) {
    return new Stored(
        ByteBuffer.wrap(value).getLong(),
        new PeerId(PublicKey.of(Arrays.copyOfRange(value, Long.BYTES, HEADER_BYTES))),
        Arrays.copyOfRange(value, HEADER_BYTES, value.length));
  }

  void put(Digest id, Stored stored) {
    byte[] sender = stored.sender().key().bytes();
    rows.put(INDEX, id.bytes(), Rows.key(Rows.number(stored.number()), sender, stored.bytes()));
  }

  void delete(Digest id) {
    rows.delete(INDEX, id.bytes());
  }
}
