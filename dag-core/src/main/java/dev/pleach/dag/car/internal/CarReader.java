package dev.pleach.dag.car.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.Backports;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads an untrusted CAR archive section by section. Memory use is bounded by the size of one
 * section. Invalid input is rejected with a reason, and only a failure of the stream throws an
 * exception.
 *
 * <p>Not thread-safe.
 */
public final class CarReader {
  /** The CAR version that is read and written. */
  public static final int VERSION = 1;

  /** The maximum length of the header, in bytes. */
  public static final int HEADER_BYTES_MAX = 65_536;

  /** The maximum length of a section including its CID, in bytes. */
  public static final int SECTION_BYTES_MAX = 2 << 20;

  private static final int HEADER_NESTING_MAX = 3;
  private static final int UVARINT_BYTES_MAX = 9;

  private final InputStream in;
  private List<Cid> roots = List.of();

  private CarReader(InputStream in) {
    this.in = in;
  }

  /**
   * Opens an archive and reads its header.
   *
   * @throws IOException if the stream fails
   */
  public static Decoded<CarReader> open(InputStream in) throws IOException {
    CarReader reader = new CarReader(in);
    try {
      reader.roots = reader.readRoots();
      return new Decoded.Ok<>(reader);
    } catch (MalformedException e) {
      return new Decoded.Bad<>("not a CAR archive: " + e.getMessage());
    }
  }

  /** Returns the roots that the header lists. */
  public List<Cid> roots() {
    return roots;
  }

  /**
   * Reads the next section, or returns an empty optional at the end of the archive. If the CID is a
   * SHA-256 CID (version 1, dag-cbor or raw), the bytes are hashed and rejected if the hash does
   * not match. Sections with other CIDs are returned unverified.
   *
   * @throws IOException if the stream fails
   */
  public Decoded<Optional<CarBlock>> next() throws IOException {
    try {
      long length = readLength("section", SECTION_BYTES_MAX);
      return new Decoded.Ok<>(
          length < 0 ? Optional.empty() : Optional.of(readSection((int) length)));
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  private List<Cid> readRoots() throws IOException {
    long length = readLength("header", HEADER_BYTES_MAX);
    if (length <= 0) {
      throw new MalformedException("it has no header");
    }
    Decoded<List<Cid>> roots =
        DagCbor.decodeOpen(
            readBytes((int) length), HEADER_BYTES_MAX, HEADER_NESTING_MAX, CarReader::readHeader);
    if (roots.refusal().isPresent()) {
      throw new MalformedException("its header is invalid: " + roots.refusal().get());
    }
    return roots.orThrow();
  }

  private static List<Cid> readHeader(CborReader reader) {
    reader.startMap();
    reader.key("roots");
    List<Cid> roots = new ArrayList<>();
    reader.startList();
    while (!reader.atEnd()) {
      roots.add(reader.link());
    }
    reader.endList();
    reader.key("version");
    long _ = reader.int64("CAR version", VERSION, VERSION);
    reader.endMap();
    return List.copyOf(roots);
  }

  private CarBlock readSection(int length) throws IOException {
    byte[] section = readBytes(length);
    int offset = cidLength(section);
    Cid cid = cidOf(Arrays.copyOf(section, offset));
    byte[] bytes = Arrays.copyOfRange(section, offset, section.length);
    boolean hasSha256Cid = cid.isBlock() || cid.isRawSha256();
    if (hasSha256Cid && !cid.digest().equals(Digest.sha256(bytes))) {
      throw new MalformedException("the bytes stored under " + cid + " do not match that CID");
    }
    return new CarBlock(cid, bytes);
  }

  private static Cid cidOf(byte[] bytes) {
    try {
      return Cid.of(bytes);
    } catch (IllegalArgumentException e) {
      throw new MalformedException("a section without a CID: " + e.getMessage());
    }
  }

  /** Returns the length of the CID at the start of a section. */
  private static int cidLength(byte[] section) {
    if (section.length > 1 && section[0] == 0x12 && section[1] == 0x20) {
      return Math.min(34, section.length); // version 0
    }
    int offset = 0;
    long digestBytes = 0;
    for (int number = 0; number < 4; number++) {
      digestBytes = 0;
      for (int shift = 0; ; shift += 7) {
        if (offset == section.length || shift == 7 * UVARINT_BYTES_MAX) {
          throw new MalformedException("a section without a CID");
        }
        int next = section[offset++];
        digestBytes |= (next & 0x7fL) << shift;
        if (next >= 0) {
          break;
        }
      }
    }
    if (digestBytes > section.length - offset) {
      throw new MalformedException("a section that ends inside its CID");
    }
    return offset + (int) digestBytes;
  }

  /** Reads a length prefix. Returns -1 at the end of the stream. */
  private long readLength(String label, int max) throws IOException {
    long value = 0;
    for (int i = 0; i < UVARINT_BYTES_MAX; i++) {
      int next = in.read();
      if (next < 0 && i == 0) {
        return -1;
      }
      if (next < 0) {
        throw unexpectedEnd();
      }
      value |= (next & 0x7fL) << (7 * i);
      if (next < 0x80) {
        return checkLength(label, value, max, i > 0 && next == 0);
      }
    }
    throw new MalformedException("a length of more than " + UVARINT_BYTES_MAX + " bytes");
  }

  private static long checkLength(String label, long value, int max, boolean isPadded) {
    if (isPadded || value > max || value == 0) {
      throw new MalformedException(
          "a " + label + " of " + value + " bytes, 1.." + max + " are allowed");
    }
    return value;
  }

  private byte[] readBytes(int length) throws IOException {
    byte[] bytes = Backports.readNBytes(in, length);
    if (bytes.length < length) {
      throw unexpectedEnd();
    }
    return bytes;
  }

  private static MalformedException unexpectedEnd() {
    return new MalformedException("it ends early");
  }
}
