package dev.pleach.mvds.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.codec.internal.ProtoReader;
import dev.pleach.dag.codec.internal.ProtoWriter;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A {@code vac.mvds.Message} of 2/MVDS, with the metadata of 4/MVDS-META and its author. The author
 * is in a Pleach-specific field that other implementations ignore.
 *
 * @param group the id of the group
 * @param timestamp see {@link Timestamps}; never negative
 * @param body the content that the application sent
 * @param parents the ids of the messages that this message follows
 * @param isEphemeral true if the message is neither stored nor acknowledged
 * @param author the author, if the message is signed
 */
@SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
public record WireMessage(
    Digest group,
    long timestamp,
    byte[] body,
    List<Digest> parents,
    boolean isEphemeral,
    Optional<Author> author) {
  /** The maximum length of an encoded message, which must fit into a frame and into a store row. */
  public static final int BYTES_MAX = 65_472;

  private static final int GROUP = ProtoWriter.bytesTag(6001);
  private static final int TIMESTAMP = ProtoWriter.numberTag(6002);
  private static final int BODY = ProtoWriter.bytesTag(6003);
  private static final int METADATA = ProtoWriter.bytesTag(6004);
  private static final int AUTHOR = ProtoWriter.bytesTag(6010);
  private static final int PARENT = ProtoWriter.bytesTag(1);
  private static final int EPHEMERAL = ProtoWriter.numberTag(2);

  /**
   * The author of a message.
   *
   * @param key the author's peer key
   * @param signature the author's signature over the message id and the parents
   */
  public record Author(PublicKey key, Signature signature) {}

  /** Returns the message id, a SHA-256 hash that covers neither the parents nor the author. */
  public Digest id() {
    ByteBuffer number = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return Digest.sha256(
        concat("MESSAGE_ID", group.bytes(), number.putLong(timestamp).array(), body));
  }

  /** Returns a copy of this message that is signed with the given key. */
  public WireMessage signed(SigningKey key) {
    Author signer = new Author(key.publicKey(), key.sign(bytesToSign()));
    return new WireMessage(group, timestamp, body, parents, isEphemeral, Optional.of(signer));
  }

  /** Returns false if the message has an author and the signature is invalid. */
  public boolean isAuthentic() {
    return author
        .map(
            claimedAuthor -> claimedAuthor.key().verifies(bytesToSign(), claimedAuthor.signature()))
        .orElse(true);
  }

  private byte[] bytesToSign() {
    byte[][] parts = new byte[1 + parents.size()][];
    parts[0] = id().bytes();
    for (int i = 0; i < parents.size(); i++) {
      parts[1 + i] = parents.get(i).bytes();
    }
    return concat("MESSAGE_AUTHOR", parts);
  }

  private static byte[] concat(String domainTag, byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Backports.writeBytes(out, domainTag.getBytes(StandardCharsets.US_ASCII));
    for (byte[] part : parts) {
      Backports.writeBytes(out, part);
    }
    return out.toByteArray();
  }

  /** Returns the encoding that is sent and stored. */
  public byte[] encode() {
    ProtoWriter writer = new ProtoWriter().bytes(GROUP, group.bytes());
    if (timestamp != 0) {
      writer.number(TIMESTAMP, timestamp);
    }
    if (body.length > 0) {
      writer.bytes(BODY, body);
    }
    if (isEphemeral || !parents.isEmpty()) {
      ProtoWriter metadata = new ProtoWriter();
      parents.forEach(parent -> metadata.bytes(PARENT, parent.bytes()));
      if (isEphemeral) {
        metadata.number(EPHEMERAL, 1);
      }
      writer.bytes(METADATA, metadata.toBytes());
    }
    author.ifPresent(
        claimedAuthor -> {
          byte[] keyAndSignature = Arrays.copyOf(claimedAuthor.key().bytes(), 32 + Signature.BYTES);
          System.arraycopy(
              claimedAuthor.signature().bytes(), 0, keyAndSignature, 32, Signature.BYTES);
          writer.bytes(AUTHOR, keyAndSignature);
        });
    return writer.toBytes();
  }

  /**
   * Parses a message.
   *
   * @throws MalformedException if the bytes are not a message or are too long, if the group, a
   *     parent or the author has an unexpected length, or if the timestamp is negative
   */
  public static WireMessage parse(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new MalformedException(
          "a message has up to " + BYTES_MAX + " bytes, got " + bytes.length);
    }
    byte[] group = {};
    long timestamp = 0;
    byte[] body = {};
    List<Digest> parents = new ArrayList<>();
    boolean isEphemeral = false;
    Optional<Author> author = Optional.empty();
    ProtoReader reader = new ProtoReader(bytes);
    while (reader.next()) {
      if (reader.tag() == GROUP) {
        group = reader.bytes();
      } else if (reader.tag() == TIMESTAMP) {
        timestamp = reader.number();
      } else if (reader.tag() == BODY) {
        body = reader.bytes();
      } else if (reader.tag() == METADATA) {
        isEphemeral |= metadata(reader.bytes(), parents);
      } else if (reader.tag() == AUTHOR) {
        author = Optional.of(author(reader.bytes()));
      }
    }
    if (timestamp < 0) {
      throw new MalformedException("a message of the time " + timestamp);
    }
    return new WireMessage(
        Payload.id(group), timestamp, body, List.copyOf(parents), isEphemeral, author);
  }

  private static boolean metadata(byte[] bytes, List<Digest> parents) {
    boolean isEphemeral = false;
    ProtoReader reader = new ProtoReader(bytes);
    while (reader.next()) {
      if (reader.tag() == PARENT) {
        parents.add(Payload.id(reader.bytes()));
      } else if (reader.tag() == EPHEMERAL) {
        isEphemeral = reader.number() != 0;
      }
    }
    return isEphemeral;
  }

  private static Author author(byte[] bytes) {
    if (bytes.length != 32 + Signature.BYTES) {
      throw new MalformedException("an author has 96 bytes, got " + bytes.length);
    }
    return new Author(
        PublicKey.of(Arrays.copyOf(bytes, 32)),
        Signature.of(Arrays.copyOfRange(bytes, 32, bytes.length)));
  }
}
