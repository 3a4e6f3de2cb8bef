package dev.pleach.adapter.libp2p.internal.bytes;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Reads and writes protobuf messages field by field, without generated code. Readers can therefore
 * enforce count limits while they read, and writers control every byte, which signatures require.
 *
 * <p>When a message is read, the last value of a scalar wins, unknown fields are skipped and
 * discarded, and groups are rejected. Fields are written in ascending order of their numbers, and
 * each scalar is written once.
 *
 * <p>Google's library would add a megabyte to every application. The tests compare this class with
 * that library.
 */
public final class Protobuf {
  // Wire types, as defined in https://protobuf.dev/programming-guides/encoding/
  private static final int VARINT = 0;
  private static final int I64 = 1;
  private static final int LEN = 2;
  private static final int GROUP_START = 3;
  private static final int GROUP_END = 4;
  private static final int I32 = 5;

  private Protobuf() {}

  /** Receives the fields of a message one at a time. */
  public interface FieldReader {
    /** Reads the value of the field, or returns false to skip the field. */
    boolean read(int number, Field value) throws WireFault;
  }

  /** The value of the field that is being read. */
  public static final class Field {
    private final int wireType;
    private final long number;
    private final byte[] message;
    private final int end;

    /**
     * Creates a field. {@code number} is the value of a varint, or else the length of the data that
     * ends at offset {@code end} of the message.
     */
    private Field(int wireType, long number, byte[] message, int end) {
      this.wireType = wireType;
      this.number = number;
      this.message = message;
      this.end = end;
    }

    /** Returns the value of a length-delimited field: bytes, a string or a nested message. */
    public byte[] bytes(String description, int bytesMax) throws WireFault {
      expect(description, LEN);
      if (number > bytesMax) {
        throw WireFault.tooLarge(description + " size", number, bytesMax);
      }
      return Arrays.copyOfRange(message, end - (int) number, end);
    }

    /**
     * Returns the value of an integer or enum field. A value above {@code Long.MAX_VALUE} is
     * returned as a negative number.
     */
    public long number(String description) throws WireFault {
      expect(description, VARINT);
      return number;
    }

    private void expect(String description, int type) throws WireFault {
      if (wireType != type) {
        throw WireFault.malformed(description + " has wire type " + wireType);
      }
    }
  }

  /** Reads a message that occupies the entire array. */
  public static void read(byte[] message, FieldReader reader) throws WireFault {
    ByteBuffer in = ByteBuffer.wrap(message);
    while (in.hasRemaining()) {
      int tag = (int) varint(in);
      int type = tag & 7;
      if (tag >>> 3 == 0) {
        throw WireFault.malformed("protobuf field 0");
      }
      long number =
          switch (type) {
            case VARINT, LEN -> varint(in);
            case I64 -> Long.BYTES;
            case I32 -> Integer.BYTES;
            case GROUP_START, GROUP_END -> throw WireFault.malformed("protobuf group");
            default -> throw WireFault.malformed("protobuf wire type " + type);
          };
      if (type != VARINT) {
        if (number < 0 || number > in.remaining()) {
          throw WireFault.malformed("protobuf field is truncated");
        }
        in.position(in.position() + (int) number);
      }
      boolean unused = reader.read(tag >>> 3, new Field(type, number, message, in.position()));
    }
  }

  /**
   * Reads a protobuf varint. Unlike a {@link Varint}, it has up to 64 bits and need not be minimal.
   */
  private static long varint(ByteBuffer in) throws WireFault {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && in.hasRemaining(); shift += 7) {
      byte next = in.get();
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw WireFault.malformed("protobuf varint is truncated, or has more than 10 bytes");
  }

  /** Writes one message. */
  public static byte[] write(Consumer<Writer> fields) {
    Writer writer = new Writer();
    fields.accept(writer);
    return writer.out.toByteArray();
  }

  /** Appends fields to a message. The caller must write the fields in ascending order. */
  public static final class Writer {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    public Writer bytes(int number, byte[] value) {
      varint((long) number << 3 | LEN).varint(value.length);
      out.write(value, 0, value.length);
      return this;
    }

    public Writer number(int number, long value) {
      return varint((long) number << 3 | VARINT).varint(value);
    }

    private Writer varint(long value) {
      long rest = value;
      for (; rest >>> 7 != 0; rest >>>= 7) {
        out.write((int) rest | 0x80);
      }
      out.write((int) rest);
      return this;
    }
  }
}
