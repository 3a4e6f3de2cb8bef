package dev.pleach.simulator;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decodes blocks from the columnar format of docs/spec/columns.md, or from the compact format of
 * docs/spec/wire.md. This is an independent implementation that follows only the specification. In
 * the compact format all columns share one stream, and the authors precede the first block.
 */
final class ColumnReading {
  private static final int FLAGS = 0;
  private static final int NUMBERS = 1;
  private static final int SIZES = 7;
  private static final int PAYLOADS = 12;
  private static final int IDS = 13;
  private static final int DIGEST_BYTES = 32;

  private final DocumentId document;
  private final boolean isCompact;
  private final ByteBuffer[] columns = new ByteBuffer[14];
  private final List<Block> blocks = new ArrayList<>();
  private final List<Cid> outside = new ArrayList<>();
  private final List<AuthorId> authors = new ArrayList<>();
  private final Map<AuthorId, Block> newest = new HashMap<>();
  private final Map<AuthorId, Long> positions = new HashMap<>();
  private int author;
  private long height;
  private long lamport;
  private boolean isBlindLink;

  private ColumnReading(DocumentId document, ByteBuffer in, boolean isCompact) {
    this.document = document;
    this.isCompact = isCompact;
    for (int i = 0; i < columns.length; i++) {
      columns[i] = isCompact ? in : ByteBuffer.wrap(take(in, WireMeter.uvarint(in)));
    }
    for (long left = isCompact ? number(NUMBERS) : 0; left > 0; left--) {
      authors.add(AuthorId.of(take(in, DIGEST_BYTES)));
    }
  }

  static List<Block> blocks(DocumentId document, ByteBuffer in, boolean isCompact) {
    if (!in.hasRemaining()) {
      return List.of();
    }
    ColumnReading reading = new ColumnReading(document, in, isCompact);
    while (reading.columns[FLAGS].hasRemaining()) {
      Block block = reading.block(reading.columns[FLAGS].get());
      reading.blocks.add(block);
      reading.newest.put(block.author(), block);
    }
    return reading.blocks;
  }

  private Block block(int flags) {
    author = (flags & 0x01) != 0 ? (int) number(NUMBERS) : author;
    if (author == authors.size()) {
      authors.add(AuthorId.of(take(columns[IDS], DIGEST_BYTES)));
    }
    AuthorId by = authors.get(author);
    Optional<Block> before = Optional.ofNullable(newest.get(by));
    height = 1;
    lamport = 1;
    isBlindLink = false;
    long seq = (flags & 0x02) != 0 ? number(NUMBERS) : before.orElseThrow().seq() + 1;
    Optional<Cid> back = Optional.empty();
    if ((flags & 0x02) == 0) {
      back = before.map(this::on);
    } else if (seq > 1) {
      back = Optional.of(link(true));
    }
    List<Cid> parents = (flags & 0x04) != 0 ? links(true) : List.of();
    List<Cid> authority =
        (flags & 0x08) != 0
            ? authority()
            : before.map(block -> block.fields().authority()).orElse(List.of());
    int ops = (flags & 0x10) != 0 ? (int) number(NUMBERS) : 1;
    long type = (flags & 0x20) != 0 ? number(NUMBERS) : 0;
    boolean saysHeight = isCompact ? isBlindLink : (flags & 0x40) != 0;
    height = saysHeight ? number(NUMBERS) : height;
    lamport = saysHeight ? number(NUMBERS) : lamport;
    boolean hasOwnForm = isCompact || (flags & 0x80) != 0;
    byte[] payload = hasOwnForm ? take(columns[PAYLOADS], number(SIZES)) : payload(by, ops);
    return Block.of(
        new BlockFields(
            by, back, authority, document, height, lamport, ops, payload, parents, seq, type));
  }

  private byte[] payload(AuthorId by, int ops) {
    PayloadReading reading = new PayloadReading(columns, () -> link(false));
    byte[] payload = reading.payload(ops, positions.getOrDefault(by, 0L));
    positions.put(by, reading.next());
    return payload;
  }

  private List<Cid> authority() {
    if (!isCompact) {
      return links(false);
    }
    List<Cid> digests = new ArrayList<>();
    for (long left = number(NUMBERS); left > 0; left--) {
      digests.add(digest());
    }
    return digests;
  }

  private Cid digest() {
    return Cid.ofBlock(Digest.of(take(columns[IDS], DIGEST_BYTES)));
  }

  private List<Cid> links(boolean isBelow) {
    List<Cid> links = new ArrayList<>();
    for (long left = number(NUMBERS); left > 0; left--) {
      links.add(link(isBelow));
    }
    return links;
  }

  private Cid link(boolean isBelow) {
    int distance = (int) number(NUMBERS);
    if (distance == 0) {
      isBlindLink = true;
      outside.add(digest());
      return outside.get(outside.size() - 1);
    }
    if (distance > blocks.size()) {
      return outside.get(distance - blocks.size() - 1);
    }
    Block block = blocks.get(blocks.size() - distance);
    return isBelow ? on(block) : block.cid();
  }

  private Cid on(Block block) {
    height = Math.max(height, block.height() + 1);
    lamport = Math.max(lamport, block.nextLamport());
    return block.cid();
  }

  private long number(int column) {
    return WireMeter.uvarint(columns[column]);
  }

  static byte[] take(ByteBuffer in, long length) {
    byte[] bytes = new byte[(int) length];
    in.get(bytes);
    return bytes;
  }
}
