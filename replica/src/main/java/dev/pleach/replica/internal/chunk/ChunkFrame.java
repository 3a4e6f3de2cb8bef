package dev.pleach.replica.internal.chunk;

import dev.pleach.dag.Digest;
import dev.pleach.dag.sync.FrameCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A frame of the chunk protocol, which has frame kind 3. The layout is: frame kind (1 byte), {@link
 * Kind} (1), hash of the chunk (32), and the fields of that {@link Kind}. All numbers have 4 bytes
 * and are big-endian.
 *
 * @param kind the type of the message
 * @param chunk the SHA-256 of the chunk
 * @param from the offset in the chunk of the requested or contained bytes
 * @param length the length of the chunk; 0 unless the frame contains bytes
 * @param bytes the contained bytes
 */
@SuppressWarnings("ArrayRecordComponent") // raw bytes from an untrusted peer, never compared
record ChunkFrame(Kind kind, Digest chunk, int from, int length, byte[] bytes) {
  /** The type of a chunk message. The ordinal is the value on the wire. */
  enum Kind {
    /** Requests the chunk. Fields: offset (4). */
    WANT,
    /** Contains a part of the chunk. Fields: offset (4), length of the chunk (4), bytes. */
    PART,
    /** Reports that the sender does not have the chunk. */
    LACK
  }

  private static final int NAME_BYTES = 32;
  private static final int HEAD_BYTES = 2 + NAME_BYTES;

  /** The length of the header that precedes the bytes of a part. */
  static final int PART_HEAD_BYTES = HEAD_BYTES + 2 * Integer.BYTES;

  private static final byte[] NOTHING = {};

  static boolean is(byte[] frame) {
    return frame.length > 0 && frame[0] == FrameCodec.KIND_CHUNK;
  }

  static byte[] want(Digest chunk, int from) {
    return head(Kind.WANT, chunk, Integer.BYTES).putInt(from).array();
  }

  static byte[] lack(Digest chunk) {
    return head(Kind.LACK, chunk, 0).array();
  }

  static byte[] part(Digest chunk, byte[] whole, int from, int length) {
    return head(Kind.PART, chunk, 2 * Integer.BYTES + length)
        .putInt(from)
        .putInt(whole.length)
        .put(whole, from, length)
        .array();
  }

  private static ByteBuffer head(Kind kind, Digest chunk, int more) {
    return ByteBuffer.allocate(HEAD_BYTES + more)
        .put((byte) FrameCodec.KIND_CHUNK)
        .put((byte) kind.ordinal())
        .put(chunk.bytes());
  }

  /**
   * Decodes a frame from an untrusted peer. Returns empty for malformed frames and for frame types
   * of later releases.
   */
  static Optional<ChunkFrame> read(byte[] frame) {
    if (frame.length < HEAD_BYTES || frame[1] < 0 || frame[1] >= Kind.values().length) {
      return Optional.empty();
    }
    Kind kind = Kind.values()[frame[1]];
    Digest chunk = Digest.of(Arrays.copyOfRange(frame, 2, HEAD_BYTES));
    ByteBuffer rest = ByteBuffer.wrap(frame, HEAD_BYTES, frame.length - HEAD_BYTES);
    if (kind == Kind.LACK) {
      return Optional.of(new ChunkFrame(kind, chunk, 0, 0, NOTHING));
    }
    if (rest.remaining() < (kind == Kind.PART ? 2 : 1) * Integer.BYTES) {
      return Optional.empty();
    }
    int from = rest.getInt();
    int length = kind == Kind.PART ? rest.getInt() : 0;
    byte[] bytes = Arrays.copyOfRange(frame, rest.position(), frame.length);
    boolean isWithin =
        from >= 0
            && from <= ChunkTable.BYTES_MAX
            && length <= ChunkTable.BYTES_MAX
            && (kind == Kind.WANT || from + bytes.length <= length);
    return isWithin
        ? Optional.of(new ChunkFrame(kind, chunk, from, length, bytes))
        : Optional.empty();
  }
}
