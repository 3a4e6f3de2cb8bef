package dev.pleach.docdb;

import dev.pleach.dag.Digest;
import dev.pleach.dag.JsonConvertible;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.attachment.AttachmentLayout;
import dev.pleach.docdb.internal.attachment.AttachmentReference;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A reference to binary content that is too large for a document, such as a photo, a video or a
 * long text. The document stores only this reference. Use {@link Attachments} to create an
 * attachment and to read its content.
 *
 * <p>In a document, an attachment is a single value of the form {@code {"$attachment": {"chunk":
 * bytes, "key": bytes, "length": integer, "type": string}}}. The fields are the SHA-256 hash of the
 * root chunk (the only chunk, or the chunk that lists the others), the encryption key of the
 * chunks, the length of the content, and the media type. See docs/spec/attachments.md for the
 * layout of the chunks.
 *
 * <p>Immutable.
 */
public final class Attachment implements JsonConvertible {
  private static final String CHUNK = "chunk";
  private static final String KEY = "key";
  private static final String LENGTH = "length";
  private static final String TYPE = "type";
  private static final int KEY_BYTES = 32;

  private final Digest chunk;
  private final byte[] key;
  private final long length;
  private final String mediaType;

  Attachment(AttachmentReference stored, String mediaType) {
    this(stored.chunk(), stored.key(), stored.length(), mediaType);
  }

  private Attachment(Digest chunk, byte[] key, long length, String mediaType) {
    this.chunk = chunk;
    this.key = key;
    this.length = length;
    this.mediaType = mediaType;
  }

  /**
   * Returns the attachment that a value represents, or empty if the value is not a valid
   * attachment.
   */
  public static Optional<Attachment> of(Value value) {
    boolean isAttachment =
        TypedValue.isTyped(value)
            && ((Value.MapValue) value).entries().containsKey(TypedValue.ATTACHMENT);
    if (!isAttachment || !(TypedValue.content(value) instanceof Value.MapValue content)) {
      return Optional.empty();
    }
    Map<String, Value> parts = content.entries();
    boolean isValid =
        parts.get(CHUNK) instanceof Value.ByteString chunk
            && chunk.length() == AttachmentLayout.HASH_BYTES
            && parts.get(KEY) instanceof Value.ByteString key
            && key.length() == KEY_BYTES
            && parts.get(LENGTH) instanceof Value.Int length
            && length.isInt64()
            && length.int64() >= 0
            && length.int64() <= Attachments.LENGTH_MAX
            && parts.get(TYPE) instanceof Value.Text;
    return isValid ? Optional.of(of(parts)) : Optional.empty();
  }

  private static Attachment of(Map<String, Value> parts) {
    return new Attachment(
        Digest.of(bytes(parts, CHUNK)),
        bytes(parts, KEY),
        ((Value.Int) required(parts, LENGTH)).int64(),
        ((Value.Text) required(parts, TYPE)).value());
  }

  private static byte[] bytes(Map<String, Value> parts, String name) {
    return ((Value.ByteString) required(parts, name)).bytes();
  }

  private static Value required(Map<String, Value> parts, String name) {
    return parts.getOrDefault(name, Value.NULL);
  }

  Value toValue() {
    return Value.of(
        Map.of(
            TypedValue.ATTACHMENT,
            Value.of(
                Map.of(
                    CHUNK, Value.of(chunk.bytes()),
                    KEY, Value.of(key),
                    LENGTH, Value.of(length),
                    TYPE, Value.of(mediaType)))));
  }

  /**
   * Returns the hash of the root chunk. Once the root chunk is stored locally, all other chunks are
   * stored too.
   */
  Digest chunk() {
    return chunk;
  }

  AttachmentReference stored() {
    return new AttachmentReference(chunk, key, length);
  }

  /** Returns the length of the content in bytes. */
  public long length() {
    return length;
  }

  /** Returns the media type of the content, such as {@code image/jpeg} or {@code text/plain}. */
  public String mediaType() {
    return mediaType;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Attachment that
        && chunk.equals(that.chunk)
        && Arrays.equals(key, that.key)
        && length == that.length
        && mediaType.equals(that.mediaType);
  }

  @Override
  public int hashCode() {
    return chunk.hashCode();
  }

  /** Returns the media type and the length. The encryption key is not included. */
  @Override
  public String toString() {
    return mediaType + ", " + length + " bytes";
  }

  /** Returns the reference as a document contains it, including the encryption key. */
  @Override
  public @Nullable Object toJsonValue() {
    return toValue().toJsonValue();
  }
}
