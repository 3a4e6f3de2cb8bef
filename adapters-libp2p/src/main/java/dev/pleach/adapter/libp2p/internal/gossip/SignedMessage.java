package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A signed gossip message as it is forwarded between peers: {1 from, 2 data, 3 seqno, 4 topic, 5
 * signature, 6 key}. The signature covers {@code "libp2p-pubsub:" ‖ fields 1 to 4}, so a forwarding
 * peer cannot change the message.
 */
final class SignedMessage {
  private static final byte[] DOMAIN = "libp2p-pubsub:".getBytes(StandardCharsets.UTF_8);

  private final MessageId id;
  private final String topic;
  private final byte[] data;
  private final byte[] signedFields;
  private final byte[] signature;

  private SignedMessage(
      MessageId id, String topic, byte[] data, byte[] signedFields, byte[] signature) {
    this.id = id;
    this.topic = topic;
    this.data = data;
    this.signedFields = signedFields;
    this.signature = signature;
  }

  MessageId id() {
    return id;
  }

  String topic() {
    return topic;
  }

  /** Returns the payload without copying it. */
  byte[] data() {
    return data;
  }

  static SignedMessage sign(SigningKey author, long seqno, String topic, byte[] data) {
    Fields fields = new Fields();
    fields.from = Optional.of(new PeerId(author.publicKey()).multihash());
    fields.data = Optional.of(data);
    fields.seqno = Optional.of(ByteBuffer.allocate(MessageId.SEQNO_BYTES).putLong(seqno).array());
    fields.topic = Optional.of(topic.getBytes(StandardCharsets.UTF_8));
    byte[] signed = fields.encode();
    byte[] signature = author.sign(PeerIds.concat(DOMAIN, signed)).bytes();
    MessageId id = new MessageId(new PeerId(author.publicKey()), seqno);
    return new SignedMessage(id, topic, data, signed, signature);
  }

  /**
   * Encodes the message. The key field is omitted, because an Ed25519 key can be derived from
   * {@code from}.
   */
  byte[] encode() {
    return PeerIds.concat(signedFields, Protobuf.write(out -> out.bytes(5, signature)));
  }

  boolean isAuthentic() {
    return signature.length == Signature.BYTES
        && id.author()
            .key()
            .verifies(PeerIds.concat(DOMAIN, signedFields), Signature.of(signature));
  }

  /**
   * Decodes a message without verifying its signature.
   *
   * @return an empty optional if other peers may legitimately forward the message but this node
   *     cannot use it, because the message exceeds the local size limit or its author has another
   *     type of key
   * @throws WireFault if no peer that validates messages would have forwarded the message
   */
  static Optional<SignedMessage> decode(byte[] bytes) throws WireFault {
    Fields fields = new Fields();
    Protobuf.read(bytes, fields);
    byte[] from = require(fields.from, "from");
    byte[] seqno = require(fields.seqno, "seqno");
    byte[] signature = require(fields.signature, "signature");
    if (seqno.length != MessageId.SEQNO_BYTES) {
      throw WireFault.malformed("gossip: a seqno of " + seqno.length + " bytes");
    }
    byte[] data = fields.data.orElse(new byte[0]);
    Optional<PublicKey> key = PeerIds.keyOf(from);
    if (key.isEmpty() || data.length > Broadcaster.MESSAGE_BYTES_MAX) {
      return Optional.empty();
    }
    if (fields.key.isPresent() && !PeerIds.decodeKey(fields.key.get()).equals(key.get())) {
      throw WireFault.malformed("gossip: the key of a message is not the author's key");
    }
    String topic = new String(fields.topic.orElse(new byte[0]), StandardCharsets.UTF_8);
    MessageId id = new MessageId(new PeerId(key.get()), ByteBuffer.wrap(seqno).getLong());
    return Optional.of(new SignedMessage(id, topic, data, fields.encode(), signature));
  }

  private static byte[] require(Optional<byte[]> field, String name) throws WireFault {
    return field.orElseThrow(() -> WireFault.malformed("gossip: a message without " + name));
  }

  /**
   * The fields of a message. A missing field and an empty field have different signed encodings.
   */
  private static final class Fields implements Protobuf.FieldReader {
    private Optional<byte[]> from = Optional.empty();
    private Optional<byte[]> data = Optional.empty();
    private Optional<byte[]> seqno = Optional.empty();
    private Optional<byte[]> topic = Optional.empty();
    private Optional<byte[]> signature = Optional.empty();
    private Optional<byte[]> key = Optional.empty();

    @Override
    public boolean read(int number, Protobuf.Field field) throws WireFault {
      switch (number) {
        case 1 -> from = bytes(field);
        case 2 -> data = bytes(field);
        case 3 -> seqno = bytes(field);
        case 4 -> topic = bytes(field);
        case 5 -> signature = bytes(field);
        case 6 -> key = bytes(field);
        default -> {
          return false;
        }
      }
      return true;
    }

    private static Optional<byte[]> bytes(Protobuf.Field field) throws WireFault {
      return Optional.of(field.bytes("gossip message", Integer.MAX_VALUE));
    }

    byte[] encode() {
      return Protobuf.write(
          out -> {
            from.ifPresent(value -> out.bytes(1, value));
            data.ifPresent(value -> out.bytes(2, value));
            seqno.ifPresent(value -> out.bytes(3, value));
            topic.ifPresent(value -> out.bytes(4, value));
          });
    }
  }
}
