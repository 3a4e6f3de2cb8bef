package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A request or a response about hosted attachments (docs/spec/attachments.md#hosted-attachments).
 *
 * @param amount a number whose meaning depends on the type
 */
public record HostingMessage(MessageType type, long amount, List<Digest> hashes) {
  /** The maximum number of attachments or chunks that one message lists. */
  public static final int ITEMS_MAX = 28;

  private static final int HASH_BYTES = 32;
  private static final int HEADER_BYTES = 2 * Long.BYTES + HASH_BYTES + 1;

  /** The order of the constants is a part of the protocol. */
  public enum MessageType {
    LIST,
    STORE,
    PREPARE_RELEASE,
    RELEASE,
    IDS,
    RANGES,
    DONE,
    RETRY,
    NO_SPACE,
    FAILED,
    DENIED
  }

  /** A message with the number of its request and the scope of its member log. */
  record Envelope(long number, ScopeId log, HostingMessage message) {
    byte[] encode() {
      ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + message.hashes.size() * HASH_BYTES);
      out.putLong(number)
          .put(log.bytes())
          .put((byte) message.type.ordinal())
          .putLong(message.amount);
      message.hashes.forEach(hash -> out.put(hash.bytes()));
      return out.array();
    }

    /** Returns empty for a payload that is too short or has an unknown type. */
    static Optional<Envelope> decode(byte[] payload) {
      if (payload.length < HEADER_BYTES) {
        return Optional.empty();
      }
      ByteBuffer in = ByteBuffer.wrap(payload);
      long number = in.getLong();
      ScopeId log = ScopeId.of(readHash(in));
      int type = in.get() & 0xff;
      long amount = in.getLong();
      List<Digest> hashes = new ArrayList<>();
      while (in.remaining() >= HASH_BYTES) {
        hashes.add(Digest.of(readHash(in)));
      }
      return type < MessageType.values().length
          ? Optional.of(
              new Envelope(
                  number, log, new HostingMessage(MessageType.values()[type], amount, hashes)))
          : Optional.empty();
    }

    private static byte[] readHash(ByteBuffer in) {
      byte[] bytes = new byte[HASH_BYTES];
      in.get(bytes);
      return bytes;
    }
  }

  static HostingMessage of(MessageType type) {
    return new HostingMessage(type, 0, List.of());
  }

  /** Returns a request whose first hash is the subject. */
  public static HostingMessage request(
      MessageType type, long amount, Digest subject, List<Digest> items) {
    return new HostingMessage(
        type, amount, Stream.concat(Stream.of(subject), items.stream()).toList());
  }

  /** Returns the request for the ids with a hexadecimal prefix. */
  public static HostingMessage list(String prefix) {
    StringBuilder padded = new StringBuilder(prefix);
    while (padded.length() < 2 * HASH_BYTES) {
      padded.append('0');
    }
    return request(
        MessageType.LIST, prefix.length(), Digest.of(Hex.parse(padded.toString())), List.of());
  }

  Digest subject() {
    return hashes.get(0);
  }

  List<Digest> items() {
    return hashes.stream().skip(1).distinct().toList();
  }
}
