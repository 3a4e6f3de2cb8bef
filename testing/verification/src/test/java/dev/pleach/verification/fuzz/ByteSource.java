package dev.pleach.verification.fuzz;

/** Reads small choices from fuzzer input. Returns zeros once the input is exhausted. */
public final class ByteSource {
  private final byte[] bytes;
  private int position;

  public ByteSource(byte[] bytes) {
    this.bytes = bytes;
  }

  public boolean isEmpty() {
    return position >= bytes.length;
  }

  /** Returns a number below the bound, which must be at most 256. */
  public int below(int bound) {
    return isEmpty() ? 0 : (bytes[position++] & 0xff) % bound;
  }

  public boolean flag() {
    return below(2) == 1;
  }

  /** Returns the next {@code count} bytes, or the remaining bytes if fewer are left. */
  public byte[] take(int count) {
    int length = Math.min(count, Math.max(0, bytes.length - position));
    byte[] taken = new byte[length];
    System.arraycopy(bytes, Math.min(position, bytes.length), taken, 0, length);
    position += length;
    return taken;
  }

  /** Returns exactly {@code count} bytes, padded with zeros if necessary. */
  public byte[] exactly(int count) {
    byte[] exact = new byte[count];
    byte[] taken = take(count);
    System.arraycopy(taken, 0, exact, 0, taken.length);
    return exact;
  }

  public byte[] rest() {
    return take(bytes.length);
  }
}
