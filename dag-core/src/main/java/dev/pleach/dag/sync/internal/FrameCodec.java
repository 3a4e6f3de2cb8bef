package dev.pleach.dag.sync.internal;

import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Splits messages into frames and decodes frames.
 *
 * <p>A frame is {@code uvarint kind ++ bytes}; the transport adapter adds a length prefix. Kind 0
 * contains one complete message. Kind 2 contains a fragment: uvarint message number, uvarint (2 x
 * index + fin), bytes. Kind 3 requests and carries attachment chunks, independently of the
 * messages.
 */
public final class FrameCodec {
  /** The kind of a frame that contains a complete message. */
  public static final int KIND_WHOLE = 0;

  /** The kind of a frame that contains a fragment of a message. */
  public static final int KIND_FRAGMENT = 2;

  /**
   * The kind of a frame that requests or carries a chunk. The session does not handle such frames:
   * the driver must not pass them to the session.
   */
  public static final int KIND_CHUNK = 3;

  /** The number of bytes reserved for the length prefix that the transport adds. */
  public static final int PREFIX_BYTES = 3;

  /** The maximum number of fragments of one message. */
  public static final int FRAGMENTS_MAX = 1_024;

  private FrameCodec() {}

  /**
   * A decoded frame.
   *
   * @param kind {@link #KIND_WHOLE} or {@link #KIND_FRAGMENT}
   * @param message the number of the message; 0 if the message is not fragmented
   * @param index the index of the fragment in its message; 0 if the message is not fragmented
   * @param isLast true for the last fragment, and for a message that is not fragmented
   * @param bytes the payload, which must not be modified
   */
  @SuppressWarnings("ArrayRecordComponent") // a view of raw bytes, never compared
  public record Frame(int kind, long message, int index, boolean isLast, byte[] bytes) {}

  /**
   * Splits a message into frames.
   *
   * @param message the encoded message
   * @param number identifies the message among the partially sent messages; must be unique within a
   *     connection
   * @param frameBytesMax the maximum frame length, including the length prefix of the transport
   */
  public static List<byte[]> cut(byte[] message, long number, int frameBytesMax) {
    int capacity = frameBytesMax - PREFIX_BYTES;
    if (message.length + 1 <= capacity) {
      byte[] frame = new byte[message.length + 1];
      frame[0] = KIND_WHOLE;
      System.arraycopy(message, 0, frame, 1, message.length);
      return List.of(frame);
    }
    int payload =
        capacity - 1 - Column.numberLength(number) - Column.numberLength(2L * FRAGMENTS_MAX);
    List<byte[]> frames = new ArrayList<>();
    for (int from = 0; from < message.length; from += payload) {
      int length = Math.min(payload, message.length - from);
      boolean isLast = from + length == message.length;
      Column out = new Column(new byte[capacity], 0, 0);
      out.putNumber(KIND_FRAGMENT);
      out.putNumber(number);
      out.putNumber(2L * frames.size() + (isLast ? 1 : 0));
      out.put(new Column(message, from, from + length));
      frames.add(out.toBytes());
    }
    return Collections.unmodifiableList(frames);
  }

  /**
   * Decodes a frame from an untrusted peer. An unsupported kind results in a failure with a reason.
   */
  public static Decoded<Frame> read(byte[] frame) {
    try {
      Column in = new Column(frame, 0, frame.length);
      int kind = (int) in.number("frame kind", Integer.MAX_VALUE);
      if (kind == KIND_WHOLE) {
        return new Decoded.Ok<>(new Frame(kind, 0, 0, true, in.toBytes()));
      }
      if (kind != KIND_FRAGMENT) {
        return new Decoded.Bad<>("frames of kind " + kind + " are not spoken");
      }
      long message = in.number("message number", Long.MAX_VALUE);
      long indexAndFin = in.number("fragment index", 2L * FRAGMENTS_MAX - 1);
      return new Decoded.Ok<>(
          new Frame(kind, message, (int) (indexAndFin / 2), indexAndFin % 2 == 1, in.toBytes()));
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }
}
