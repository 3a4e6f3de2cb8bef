package dev.pleach.simulator;

/**
 * The amount of data that one peer has sent to another, in frames as passed to the connection.
 *
 * @param frames the number of frames
 * @param bytes the number of bytes, including an unsigned LEB128 length prefix for each frame
 */
public record Traffic(long frames, long bytes) {
  /** No traffic. */
  public static final Traffic NONE = new Traffic(0, 0);

  /** Returns the sum of this traffic and the other traffic. */
  public Traffic plus(Traffic other) {
    return new Traffic(frames + other.frames, bytes + other.bytes);
  }

  /** Returns the number of bytes that a frame of the given length occupies on the wire. */
  public static int bytesOf(int frameLength) {
    int prefix = 1;
    for (int rest = frameLength >>> 7; rest != 0; rest >>>= 7) {
      prefix++;
    }
    return prefix + frameLength;
  }
}
