package dev.pleach.browser.instead.dev.pleach.replica.internal.feature.archive;

import dev.pleach.port.Entropy;
import dev.pleach.replica.internal.feature.archive.BlockRun;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Buffers block runs in memory, because a web page has no temporary files. */
public final class BlockSpool implements AutoCloseable {
  private final List<BlockRun> runs = new ArrayList<>();

  public BlockSpool(Entropy unused, int unusedShares) {}

  public long end() {
    return runs.size();
  }

  public void add(BlockRun run) {
    runs.add(run);
  }

  public long read(long position, Consumer<BlockRun> consumer) {
    consumer.accept(runs.get((int) position));
    return position + 1;
  }

  @Override
  public void close() {
    runs.clear();
  }
}
