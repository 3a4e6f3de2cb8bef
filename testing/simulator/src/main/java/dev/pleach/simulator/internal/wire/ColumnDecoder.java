package dev.pleach.simulator.internal.wire;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.simulator.ApiBridge;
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
final class ColumnDecoder {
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
  private final List<Cid> externalLinks = new ArrayList<>();
  private final List<AuthorId> authors = new ArrayList<>();
  private final Map<AuthorId, Block> latestByAuthor = new HashMap<>();
  private final Map<AuthorId, Long> positions = new HashMap<>();
  private int author;
  private long height;
  private long lamport;
  private boolean hasExternalLink;

  private ColumnDecoder(DocumentId document, ByteBuffer in, boolean isCompact) {
    this.document = document;
    this.isCompact = isCompact;
    for (int i = 0; i < columns.length; i++) {
      columns[i] = isCompact ? in : ByteBuffer.wrap(readBytes(in, ApiBridge.uvarint(in)));
    }
    for (long remaining = isCompact ? readNumber(NUMBERS) : 0; remaining > 0; remaining--) {
      authors.add(AuthorId.of(readBytes(in, DIGEST_BYTES)));
    }
  }

  static List<Block> decodeBlocks(DocumentId document, ByteBuffer in, boolean isCompact) {
    if (!in.hasRemaining()) {
      return List.of();
    }
    ColumnDecoder decoder = new ColumnDecoder(document, in, isCompact);
    while (decoder.columns[FLAGS].hasRemaining()) {
      Block block = decoder.readBlock(decoder.columns[FLAGS].get());
      decoder.blocks.add(block);
      decoder.latestByAuthor.put(block.author(), block);
    }
    return decoder.blocks;
  }

  private Block readBlock(int flags) {
    author = (flags & 0x01) != 0 ? (int) readNumber(NUMBERS) : author;
    if (author == authors.size()) {
      authors.add(AuthorId.of(readBytes(columns[IDS], DIGEST_BYTES)));
    }
    AuthorId authorId = authors.get(author);
    Optional<Block> previous = Optional.ofNullable(latestByAuthor.get(authorId));
    height = 1;
    lamport = 1;
    hasExternalLink = false;
    long seq = (flags & 0x02) != 0 ? readNumber(NUMBERS) : previous.orElseThrow().seq() + 1;
    Optional<Cid> back = Optional.empty();
    if ((flags & 0x02) == 0) {
      back = previous.map(this::dependOn);
    } else if (seq > 1) {
      back = Optional.of(readLink(true));
    }
    List<Cid> parents = (flags & 0x04) != 0 ? readLinks(true) : List.of();
    List<Cid> authority =
        (flags & 0x08) != 0
            ? readAuthority()
            : previous.map(block -> block.fields().authority()).orElse(List.of());
    int ops = (flags & 0x10) != 0 ? (int) readNumber(NUMBERS) : 1;
    long type = (flags & 0x20) != 0 ? readNumber(NUMBERS) : 0;
    boolean hasExplicitHeight = isCompact ? hasExternalLink : (flags & 0x40) != 0;
    height = hasExplicitHeight ? readNumber(NUMBERS) : height;
    lamport = hasExplicitHeight ? readNumber(NUMBERS) : lamport;
    boolean hasRawPayload = isCompact || (flags & 0x80) != 0;
    byte[] payload =
        hasRawPayload
            ? readBytes(columns[PAYLOADS], readNumber(SIZES))
            : readPayload(authorId, ops);
    return Block.of(
            new BlockFields(
                authorId, back, authority, document, height, lamport, ops, payload, parents, seq,
                type))
        .resolveStub();
  }

  private byte[] readPayload(AuthorId authorId, int ops) {
    PayloadDecoder decoder = new PayloadDecoder(columns, () -> readLink(false));
    byte[] payload = decoder.readPayload(ops, positions.getOrDefault(authorId, 0L));
    positions.put(authorId, decoder.nextPosition());
    return payload;
  }

  private List<Cid> readAuthority() {
    if (!isCompact) {
      return readLinks(false);
    }
    List<Cid> digests = new ArrayList<>();
    for (long remaining = readNumber(NUMBERS); remaining > 0; remaining--) {
      digests.add(readDigest());
    }
    return digests;
  }

  private Cid readDigest() {
    return Cid.ofBlock(Digest.of(readBytes(columns[IDS], DIGEST_BYTES)));
  }

  private List<Cid> readLinks(boolean isAncestor) {
    List<Cid> links = new ArrayList<>();
    for (long remaining = readNumber(NUMBERS); remaining > 0; remaining--) {
      links.add(readLink(isAncestor));
    }
    return links;
  }

  private Cid readLink(boolean isAncestor) {
    int distance = (int) readNumber(NUMBERS);
    if (distance == 0) {
      hasExternalLink = true;
      externalLinks.add(readDigest());
      return externalLinks.get(externalLinks.size() - 1);
    }
    if (distance > blocks.size()) {
      return externalLinks.get(distance - blocks.size() - 1);
    }
    Block block = blocks.get(blocks.size() - distance);
    return isAncestor ? dependOn(block) : block.cid();
  }

  private Cid dependOn(Block block) {
    height = Math.max(height, block.height() + 1);
    lamport = Math.max(lamport, block.nextLamport());
    return block.cid();
  }

  private long readNumber(int column) {
    return ApiBridge.uvarint(columns[column]);
  }

  static byte[] readBytes(ByteBuffer in, long length) {
    byte[] bytes = new byte[(int) length];
    in.get(bytes);
    return bytes;
  }
}
