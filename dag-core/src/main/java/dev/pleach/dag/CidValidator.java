package dev.pleach.dag;

/**
 * Validates the binary layout of a CID: version, codec and multihash. All numbers must be minimally
 * encoded uvarints.
 */
final class CidValidator {
  private static final int VARINT_BYTES_MAX = 9;

  private final byte[] bytes;
  private int position;

  private CidValidator(byte[] bytes) {
    this.bytes = bytes;
  }

  static void check(byte[] bytes) {
    if (bytes.length > Cid.BYTES_MAX) {
      throw new IllegalArgumentException(
          "a CID of " + bytes.length + " bytes; at most " + Cid.BYTES_MAX + " are allowed");
    }
    new CidValidator(bytes).check();
  }

  private void check() {
    if (bytes.length == 34 && bytes[0] == 0x12 && bytes[1] == 0x20) {
      return;
    }
    long version = uvarint();
    if (version != 1) {
      throw new IllegalArgumentException("unknown CID version " + version);
    }
    uvarint();
    uvarint();
    long length = uvarint();
    if (length != bytes.length - position) {
      throw new IllegalArgumentException(
          "the CID declares a digest of "
              + length
              + " bytes but contains "
              + (bytes.length - position));
    }
  }

  private long uvarint() {
    long value = 0;
    for (int i = 0; i < VARINT_BYTES_MAX; i++) {
      if (position == bytes.length) {
        throw new IllegalArgumentException("the CID ends inside a number");
      }
      int next = bytes[position++];
      value |= (next & 0x7fL) << (7 * i);
      if (next >= 0) {
        if (next == 0 && i > 0) {
          throw new IllegalArgumentException(
              "the CID contains a number that is not minimally encoded");
        }
        return value;
      }
    }
    throw new IllegalArgumentException("the CID contains a number of more than 9 bytes");
  }
}
