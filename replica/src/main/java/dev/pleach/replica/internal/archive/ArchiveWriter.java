package dev.pleach.replica.internal.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.CarWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.replica.TransferProgress;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes documents and chunks as an archive. An archive begins with its root, which references
 * everything else, so the writer traverses the documents twice and buffers only one list at a time.
 *
 * <p>Not thread-safe. An instance writes one archive.
 */
public final class ArchiveWriter {
  /** A source of blocks that returns the same blocks in every traversal. */
  public interface BlockSource {
    /** Visits documents in the order of their ids, and their blocks ancestors first. */
    void forEach(BiConsumer<DocumentName, SignedBlock> visitor);
  }

  private final BlockSource source;
  private final TransferProgress progress;
  private Map<DatabaseId, String> names = Map.of();
  private Set<Long> incompleteScopes = Set.of();

  public ArchiveWriter(BlockSource source, TransferProgress progress) {
    this.source = source;
    this.progress = progress;
  }

  /**
   * Writes the complete archive and flushes the stream.
   *
   * @param chunks passes each chunk to a visitor
   * @param blocksExpected the approximate number of blocks, for progress reports
   * @param chunksExpected the approximate number of chunks, for progress reports
   */
  public ArchiveFormat.Manifest write(
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites,
      Consumer<Consumer<byte[]>> chunks,
      long blocksExpected,
      long chunksExpected,
      OutputStream out)
      throws IOException {
    try {
      Pass dryRun = new Pass(Optional.empty(), 0, blocksExpected + chunksExpected);
      dryRun.run();
      ArchiveFormat.Manifest manifest =
          new ArchiveFormat.Manifest(
                  dryRun.previous,
                  dryRun.blocks,
                  dryRun.lists,
                  databases,
                  dryRun.documents,
                  invites,
                  dryRun.hasStubs,
                  Map.of(),
                  Set.of())
              .withNotes(names, incompleteScopes);
      byte[] root = manifest.encode();
      CarWriter car = CarWriter.begin(out, List.of(Cid.ofDagCbor(root)));
      car.add(Cid.ofDagCbor(root), root);
      long total = dryRun.blocks + chunksExpected;
      new Pass(Optional.of(car), dryRun.blocks, total).run();
      AtomicLong written = new AtomicLong(dryRun.blocks);
      chunks.accept(
          bytes -> { // Each chunk is a separate section after all blocks, encoded as a byte string.
            byte[] section = DagCbor.encode(Value.of(bytes));
            write(car, Cid.ofDagCbor(section), section);
            progress.at(Math.min(total, written.incrementAndGet()), total);
          });
      out.flush();
      progress.at(total, total);
      return manifest;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Sets the local names of the databases and the incomplete scopes, and returns this writer. */
  public ArchiveWriter withNotes(Map<DatabaseId, String> databaseNames, Set<ScopeId> incomplete) {
    incompleteScopes =
        incomplete.stream().map(ArchiveFormat::scopePrefix).collect(Collectors.toSet());
    names = Map.copyOf(databaseNames);
    return this;
  }

  private static void write(CarWriter car, Cid cid, byte[] section) {
    try {
      car.add(cid, section);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * One traversal of all documents, which either writes the lists or only computes their CIDs. Each
   * pass counts as half of the progress.
   */
  private final class Pass {
    private final Optional<CarWriter> car;
    private final long progressOffset;
    private final long total;
    private final List<ArchiveFormat.Part> parts = new ArrayList<>();
    private final List<SignedBlock> partBlocks = new ArrayList<>();
    private final List<SignedBlock> listBlocks = new ArrayList<>();
    private long bytes;
    private long blocks;
    private long lists;
    private long documents;
    private boolean hasStubs;
    private Optional<DocumentName> current = Optional.empty();
    private Optional<Cid> previous = Optional.empty();

    Pass(Optional<CarWriter> car, long progressOffset, long total) {
      this.car = car;
      this.progressOffset = progressOffset;
      this.total = total;
    }

    void run() {
      source.forEach(this::add);
      current.ifPresent(this::closePart);
      closeList();
    }

    private void add(DocumentName name, SignedBlock block) {
      if (!current.equals(Optional.of(name))) {
        current.ifPresent(this::closePart);
        current = Optional.of(name);
        documents++;
      }
      partBlocks.add(block);
      bytes += block.block().length();
      blocks++;
      hasStubs |= block.block().isStub();
      if (listBlocks.size() + partBlocks.size() == ArchiveFormat.BLOCKS_MAX
          || bytes >= ArchiveFormat.LIST_BYTES_THRESHOLD) {
        closePart(name);
        closeList();
      }
    }

    private void closePart(DocumentName name) {
      if (!partBlocks.isEmpty()) {
        parts.add(ArchiveFormat.Part.of(name, partBlocks));
        listBlocks.addAll(partBlocks);
        partBlocks.clear();
      }
    }

    private void closeList() {
      if (parts.isEmpty()) {
        return;
      }
      byte[] list = new ArchiveFormat.BlockList(parts, previous).encode();
      Cid cid = Cid.ofDagCbor(list);
      car.ifPresent(
          writer -> {
            write(writer, cid, list);
            listBlocks.forEach(
                one -> write(writer, ArchiveFormat.sectionCid(one.block()), one.block().bytes()));
          });
      progress.at(Math.min(total, (progressOffset + blocks) / 2), total);
      previous = Optional.of(cid);
      lists++;
      parts.clear();
      listBlocks.clear();
      bytes = 0;
    }
  }
}
