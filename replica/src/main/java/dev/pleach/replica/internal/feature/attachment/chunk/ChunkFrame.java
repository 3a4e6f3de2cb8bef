package dev.pleach.replica.internal.feature.attachment.chunk;

import dev.pleach.dag.Digest;
import dev.pleach.dag.sync.internal.FrameCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A frame of the chunk protocol, which has frame kind 3. The layout is: frame kind (1 byte), {@link
 * Kind} (1), hash of the chunk (32), and the fields of that {@link Kind}. All numbers have 4 bytes
 * and are big-endian.
 *
 * @param kind the type of the message
 * @param chunk the SHA-256 of the chunk
 * @param offset the offset in the chunk of the requested or contained bytes
 * @param length the length of the chunk; 0 unless the frame contains bytes
 * @param bytes the contained bytes
 */
@SuppressWarnings("ArrayRecordComponent") // raw bytes from an untrusted peer, never compared
record ChunkFrame(Kind kind, Digest chunk, int offset, int length, byte[] bytes) {
  /** The type of a chunk message. The ordinal is the value on the wire. */
  enum Kind {
    /** Requests the chunk. Fields: offset (4). */
    WANT,
    /** Contains a part of the chunk. Fields: offset (4), length of the chunk (4), bytes. */
    PART,
    /** Reports that the sender does not have the chunk. */
    LACK
  }

  private static final int HASH_BYTES = 32;
  private static final int HEADER_BYTES = 2 + HASH_BYTES;

  /** The length of the header that precedes the bytes of a part. */
  static final int PART_HEADER_BYTES = HEADER_BYTES + 2 * Integer.BYTES;

  private static final byte[] NO_BYTES = {};

  static boolean isChunkFrame(byte[] frame) {
    return frame.length > 0 && frame[0] == FrameCodec.KIND_CHUNK;
  }

  static byte[] want(Digest chunk, int offset) {
    return header(Kind.WANT, chunk, Integer.BYTES).putInt(offset).array();
  }

  /**
   * Returns a probe, which requests a chunk that cannot exist: the hash is 24 zero bytes and the
   * number. The peer answers with LACK, after its earlier responses.
   */
  static byte[] probe(long number) {
    return want(
        Digest.of(ByteBuffer.allocate(HASH_BYTES).putLong(HASH_BYTES - Long.BYTES, number).array()),
        0);
  }

  /** Returns the number of the probe that a hash denotes, or empty for the hash of a chunk. */
  static OptionalLong probeNumber(Digest chunk) {
    ByteBuffer hash = ByteBuffer.wrap(chunk.bytes());
    for (int i = 0; i < HASH_BYTES - Long.BYTES; i++) {
      if (hash.get() != 0) {
        return OptionalLong.empty();
      }
    }
    return OptionalLong.of(hash.getLong());
  }

  static byte[] lack(Digest chunk) {
    return header(Kind.LACK, chunk, 0).array();
  }

  static byte[] part(Digest chunk, byte[] chunkBytes, int offset, int length) {
    return header(Kind.PART, chunk, 2 * Integer.BYTES + length)
        .putInt(offset)
        .putInt(chunkBytes.length)
        .put(chunkBytes, offset, length)
        .array();
  }

  private static ByteBuffer header(Kind kind, Digest chunk, int bodyBytes) {
    return ByteBuffer.allocate(HEADER_BYTES + bodyBytes)
        .put((byte) FrameCodec.KIND_CHUNK)
        .put((byte) kind.ordinal())
        .put(chunk.bytes());
  }

  /**
   * Decodes a frame from an untrusted peer. Returns empty for malformed frames and for requests and
   * notices.
   */
  static Optional<ChunkFrame> read(byte[] frame) {
    if (frame.length < HEADER_BYTES || frame[1] < 0 || frame[1] >= Kind.values().length) {
      return Optional.empty();
    }
    Kind kind = Kind.values()[frame[1]];
    Digest chunk = Digest.of(Arrays.copyOfRange(frame, 2, HEADER_BYTES));
    ByteBuffer rest = ByteBuffer.wrap(frame, HEADER_BYTES, frame.length - HEADER_BYTES);
    if (kind == Kind.LACK) {
      return Optional.of(new ChunkFrame(kind, chunk, 0, 0, NO_BYTES));
    }
    if (rest.remaining() < (kind == Kind.PART ? 2 : 1) * Integer.BYTES) {
      return Optional.empty();
    }
    int offset = rest.getInt();
    int length = kind == Kind.PART ? rest.getInt() : 0;
    byte[] bytes = Arrays.copyOfRange(frame, rest.position(), frame.length);
    boolean isInBounds =
        offset >= 0
            && offset <= ChunkTable.BYTES_MAX
            && length <= ChunkTable.BYTES_MAX
            && (kind == Kind.WANT || offset + bytes.length <= length);
    return isInBounds
        ? Optional.of(new ChunkFrame(kind, chunk, offset, length, bytes))
        : Optional.empty();
  }
}
