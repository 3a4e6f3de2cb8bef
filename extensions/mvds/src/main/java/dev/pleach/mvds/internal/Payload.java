package dev.pleach.mvds.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.codec.internal.ProtoReader;
import dev.pleach.dag.codec.internal.ProtoWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The acks, offers, requests and messages that one peer sends to another at one time: a {@code
 * vac.mvds.Payload} of 2/MVDS.
 *
 * @param acks the ids of messages that the sender has
 * @param offers the ids of messages that the sender offers
 * @param requests the ids of messages that the sender requests
 * @param messages the encoded messages, for {@link WireMessage#parse}
 */
public record Payload(
    List<Digest> acks, List<Digest> offers, List<Digest> requests, List<byte[]> messages) {
  private static final int ACK = ProtoWriter.bytesTag(5001);
  private static final int OFFER = ProtoWriter.bytesTag(5002);
  private static final int REQUEST = ProtoWriter.bytesTag(5003);
  private static final int MESSAGE = ProtoWriter.bytesTag(5004);

  /** The encoded size of an ack, an offer or a request, in bytes. */
  static final int ID_BYTES = ProtoWriter.size(ACK, 32);

  /** Creates an empty, mutable payload. */
  Payload() {
    this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }

  /** Returns the encoded size of a message in a payload, in bytes. */
  static int messageBytes(byte[] message) {
    return ProtoWriter.size(MESSAGE, message.length);
  }

  /** Returns the wire encoding. */
  public byte[] encode() {
    ProtoWriter writer = new ProtoWriter();
    acks.forEach(id -> writer.bytes(ACK, id.bytes()));
    offers.forEach(id -> writer.bytes(OFFER, id.bytes()));
    requests.forEach(id -> writer.bytes(REQUEST, id.bytes()));
    messages.forEach(message -> writer.bytes(MESSAGE, message));
    return writer.toBytes();
  }

  /**
   * Parses a payload.
   *
   * @throws MalformedException if the bytes are not a payload, or an id does not have 32 bytes
   */
  public static Payload parse(byte[] bytes) {
    Payload payload = new Payload();
    ProtoReader reader = new ProtoReader(bytes);
    while (reader.next()) {
      if (reader.tag() == ACK) {
        payload.acks.add(id(reader.bytes()));
      } else if (reader.tag() == OFFER) {
        payload.offers.add(id(reader.bytes()));
      } else if (reader.tag() == REQUEST) {
        payload.requests.add(id(reader.bytes()));
      } else if (reader.tag() == MESSAGE) {
        payload.messages.add(reader.bytes());
      }
    }
    return payload;
  }

  /** Parses an id of exactly 32 bytes. Padding or truncating would produce a different id. */
  static Digest id(byte[] bytes) {
    if (bytes.length != 32) {
      throw new MalformedException("an id has 32 bytes, got " + bytes.length);
    }
    return Digest.of(bytes);
  }
}
