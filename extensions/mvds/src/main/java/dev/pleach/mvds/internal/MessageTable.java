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

  private final RowBuffer rows;

  MessageTable(RowBuffer rows) {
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
  record StoredMessage(long number, PeerId sender, byte[] bytes) {
    WireMessage message() {
      return WireMessage.parse(bytes);
    }

    StoredMessage withNumber(long newNumber) {
      return new StoredMessage(newNumber, sender, bytes);
    }
  }

  boolean contains(Digest id) {
    return rows.get(INDEX, id.bytes()).isPresent();
  }

  Optional<StoredMessage> find(Digest id) {
    return rows.get(INDEX, id.bytes()).map(MessageTable::read);
  }

  StoredMessage get(Digest id) {
    return find(id).orElseThrow(() -> new IllegalStateException("no message " + id.hex()));
  }

  private static StoredMessage read(byte[] value) {
    return new StoredMessage(
        ByteBuffer.wrap(value).getLong(),
        new PeerId(PublicKey.of(Arrays.copyOfRange(value, Long.BYTES, HEADER_BYTES))),
        Arrays.copyOfRange(value, HEADER_BYTES, value.length));
  }

  void put(Digest id, StoredMessage stored) {
    byte[] sender = stored.sender().key().bytes();
    rows.put(
        INDEX,
        id.bytes(),
        RowBuffer.key(RowBuffer.number(stored.number()), sender, stored.bytes()));
  }

  void delete(Digest id) {
    rows.delete(INDEX, id.bytes());
  }
}
