package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.bytes.RawDeflate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;

/**
 * Stores the fields of blocks that an {@link EventGraph} lacks, by event number. Older blocks are
 * packed into immutable pages, in which a keystroke takes a few bytes. Not thread-safe.
 */
final class BlockPages {
  private static final int PAGE_BLOCKS = 512;

  /** Larger pages stay unpacked, because their payloads outweigh their objects. */
  private static final int PACKED_BYTES_MAX = 1 << 17;

  /** A page has either its blocks or their packed fields. */
  private record Page(List<Block> blocks, byte[] deflated, int length) {}

  private record Fields(long height, long seq, byte[] payload) {}

  private final List<Page> pages = new ArrayList<>();
  private final List<Block> recent = new ArrayList<>();
  private int unpackedPage = -1;
  private List<Fields> unpacked = List.of();

  BlockPages copy() {
    BlockPages copy = new BlockPages();
    copy.pages.addAll(pages);
    copy.recent.addAll(recent);
    return copy;
  }

  void add(Block block) {
    if (recent.size() == PAGE_BLOCKS) {
      pages.add(pack(recent));
      recent.clear();
    }
    recent.add(block);
  }

  Block get(DocumentId document, Events<?> events, int event) {
    int page = event / PAGE_BLOCKS;
    List<Block> blocks = page == pages.size() ? recent : pages.get(page).blocks;
    if (!blocks.isEmpty()) {
      return blocks.get(event % PAGE_BLOCKS);
    }
    if (page != unpackedPage) {
      unpacked = unpack(pages.get(page));
      unpackedPage = page;
    }
    Fields fields = unpacked.get(event % PAGE_BLOCKS);
    List<Cid> parents = new ArrayList<>(events.parentCount(event));
    for (int i = 0; i < events.parentCount(event); i++) {
      parents.add(events.id(events.parent(event, i)));
    }
    Optional<Cid> back =
        fields.seq == 1 ? Optional.empty() : Optional.of(parents.remove(parents.size() - 1));
    return Block.of(
        new BlockFields(
            events.author(event),
            back,
            List.of(),
            document,
            fields.height,
            events.lamport(event),
            events.opCount(event),
            fields.payload,
            parents,
            fields.seq,
            Block.TYPE_OPS));
  }

  private static Page pack(List<Block> blocks) {
    Column out = new Column();
    long height = 0;
    long seq = 0;
    int bytes = 0;
    for (Block block : blocks) {
      byte[] payload = block.payload();
      bytes += payload.length;
      if (bytes > PACKED_BYTES_MAX || !block.fields().authority().isEmpty()) {
        return new Page(List.copyOf(blocks), new byte[0], 0);
      }
      out.putNumber(Column.zigzag(block.height() - height));
      out.putNumber(Column.zigzag(block.seq() - seq));
      out.putNumber(payload.length);
      out.put(payload);
      height = block.height();
      seq = block.seq();
    }
    byte[] raw = out.toBytes();
    return new Page(List.of(), RawDeflate.deflate(raw, Deflater.BEST_SPEED), raw.length);
  }

  private static List<Fields> unpack(Page page) {
    Column in =
        new Column(RawDeflate.inflate(page.deflated, page.length, page.length), 0, page.length);
    List<Fields> all = new ArrayList<>(PAGE_BLOCKS);
    long height = 0;
    long seq = 0;
    while (!in.isFullyRead()) {
      height += Column.unzigzag(in.number(Long.MAX_VALUE));
      seq += Column.unzigzag(in.number(Long.MAX_VALUE));
      all.add(new Fields(height, seq, in.take(in.count(in.remaining()))));
    }
    return all;
  }
}
