package dev.pleach.dag.block;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the twelve fields of a {@link Block} in their canonical order. */
final class BlockCodec {
  /**
   * The prefix of the rejection reason for a block with an unknown version. Such a rejection is not
   * permanent.
   */
  static final String UNSUPPORTED = "unsupported version ";

  private static final int UINT = 0x00;
  private static final int BYTES = 0x40;
  private static final int TEXT = 0x60;
  private static final int LIST = 0x80;
  private static final int MAP = 0xa0;
  private static final int TAG = 0xc0;
  private static final int LINK_TAG = 42;
  private static final int NULL = 0xf6;
  private static final int LINK_BYTES = 5 + Cid.BLOCK_BYTES;

  /**
   * The bytes that every block has: the map header, the keys, the author, the document, and the
   * first byte of every other value except b.
   */
  private static final int FIXED_BYTES = 1 + 12 * 2 + 2 * 34 + 9;

  private BlockCodec() {}

  /**
   * Returns the canonical bytes. The encoder is hand-written for speed, because every block that is
   * created or unpacked is encoded.
   */
  static byte[] write(BlockFields fields) {
    Output out = new Output(length(fields));
    out.head(MAP, 12);
    out.key('a').bytes(fields.author().bytes());
    out.key('b');
    if (fields.back().isPresent()) {
      out.link(fields.back().get());
    } else {
      out.put(NULL);
    }
    out.key('c').links(fields.authority());
    out.key('d').bytes(fields.document().bytes());
    out.key('h').head(UINT, fields.height());
    out.key('l').head(UINT, fields.lamport());
    out.key('n').head(UINT, fields.opCount());
    out.key('o').bytes(fields.rawPayload());
    out.key('p').links(fields.parents());
    out.key('s').head(UINT, fields.seq());
    out.key('t').head(UINT, fields.payloadType());
    out.key('v').head(UINT, Block.VERSION);
    return out.bytes;
  }

  static int length(BlockFields fields) {
    int links = fields.authority().size() + fields.parents().size();
    return FIXED_BYTES
        + (fields.back().isPresent() ? LINK_BYTES : 1)
        + links * LINK_BYTES
        + argumentLength(fields.height())
        + argumentLength(fields.lamport())
        + argumentLength(fields.opCount())
        + argumentLength(fields.payloadLength())
        + fields.payloadLength()
        + argumentLength(fields.seq())
        + argumentLength(fields.payloadType());
  }

  /** Returns the number of bytes that a number needs after the first byte of its CBOR item. */
  private static int argumentLength(long number) {
    return number < 24
        ? 0
        : number < 1L << 8 ? 1 : number < 1L << 16 ? 2 : number < 1L << 32 ? 4 : 8;
  }

  /**
   * Writes the few kinds of CBOR items that a block contains into an array of exactly the block's
   * length.
   */
  private static final class Output {
    private final byte[] bytes;
    private int length;

    Output(int totalLength) {
      bytes = new byte[totalLength];
    }

    void put(int value) {
      bytes[length++] = (byte) value;
    }

    Output key(char character) {
      put(TEXT | 1);
      put(character);
      return this;
    }

    /** Writes a major type and its argument in the shortest form. */
    void head(int major, long number) {
      int size = argumentLength(number);
      put(major | (size == 0 ? (int) number : 24 + Integer.numberOfTrailingZeros(size)));
      for (int shift = 8 * size - 8; shift >= 0; shift -= 8) {
        put((int) (number >>> shift));
      }
    }

    void bytes(byte[] content) {
      head(BYTES, content.length);
      copy(content);
    }

    private void copy(byte[] content) {
      System.arraycopy(content, 0, bytes, length, content.length);
      length += content.length;
    }

    void links(List<Cid> links) {
      head(LIST, links.size());
      for (int i = 0; i < links.size(); i++) {
        link(links.get(i));
      }
    }

    void link(Cid cid) {
      put(TAG | 24);
      put(LINK_TAG);
      head(BYTES, 1L + Cid.BLOCK_BYTES);
      put(0);
      copy(cid.bytes());
    }
  }

  static BlockFields read(CborReader reader) {
    reader.startMap();
    reader.key("a");
    final AuthorId author = AuthorId.of(reader.bytesOf("author", 32));
    reader.key("b");
    final Optional<Cid> back = reader.linkOrNull();
    reader.key("c");
    final List<Cid> authority = readLinks(reader);
    reader.key("d");
    final DocumentId document = DocumentId.of(reader.bytesOf("document", 32));
    reader.key("h");
    final long height = reader.int64();
    reader.key("l");
    final long lamport = reader.int64();
    reader.key("n");
    final int opCount = (int) reader.int64("op count", 0, Block.OPS_MAX);
    reader.key("o");
    final byte[] payload = reader.bytes("payload", Block.PAYLOAD_BYTES_MAX);
    reader.key("p");
    final List<Cid> parents = readLinks(reader);
    reader.key("s");
    final long seq = reader.int64();
    reader.key("t");
    final long type = reader.int64();
    reader.key("v");
    checkVersion(reader.int64());
    reader.endMap();
    return new BlockFields(
        author, back, authority, document, height, lamport, opCount, payload, parents, seq, type);
  }

  private static void checkVersion(long version) {
    if (version != Block.VERSION) {
      throw new MalformedException(UNSUPPORTED + version);
    }
  }

  private static List<Cid> readLinks(CborReader reader) {
    List<Cid> links = new ArrayList<>();
    reader.startList();
    while (!reader.atEnd()) {
      if (links.size() == Block.LINKS_MAX) {
        throw new MalformedException("more than " + Block.LINKS_MAX + " links");
      }
      links.add(reader.link());
    }
    reader.endList();
    return links;
  }
}
