package dev.pleach.crdt;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.bytes.RawDeflate;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;

/**
 * The compressed pages of one checkpoint of a local document. Immutable after the checkpoint is
 * written.
 */
final class StatePages implements StateCodec.Pages {
  /** The number of items in a page. */
  static final int PAGE_LENGTH = 4_096;

  final List<byte[]> pages;

  StatePages(List<byte[]> pages) {
    this.pages = new ArrayList<>(pages);
  }

  @Override
  public long write(byte[] page) {
    Column out = new Column();
    out.putNumber(page.length);
    out.put(RawDeflate.deflate(page, Deflater.BEST_SPEED));
    return add(out.toBytes());
  }

  @Override
  public byte[] read(long id) {
    byte[] page = pages.get((int) id);
    Column in = new Column(page, 0, page.length);
    int length = in.count(Integer.MAX_VALUE);
    return RawDeflate.inflate(in.toBytes(), length, length);
  }

  @Override
  public long keep(StateCodec.Pages earlier, long id) {
    return add(((StatePages) earlier).pages.get((int) id));
  }

  @Override
  public boolean replacesLists() {
    return true;
  }

  private long add(byte[] page) {
    pages.add(page);
    return pages.size() - 1L;
  }
}
