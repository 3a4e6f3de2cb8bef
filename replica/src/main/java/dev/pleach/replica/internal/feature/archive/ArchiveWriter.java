package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.ArchiveVersion;
import dev.pleach.dag.car.internal.CarWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.ArchiveSeries;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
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
  private List<byte[]> records = List.of();
  private Optional<HostedChunks> hosted = Optional.empty();
  private List<ScopeId> hostedLogs = List.of();
  private Optional<ArchiveSeries.Position> position = Optional.empty();
  private long corruptChunks;
  private long skippedChunks;

  /** True if an empty last list announces the markers, so that a reader notices their absence. */
  private boolean announcesMarkers;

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
    AtomicLong allChunks = new AtomicLong(chunksExpected);
    hosted.ifPresent(
        one -> one.forEachUpload(hostedLogs, (_, count) -> allChunks.addAndGet(count)));
    announcesMarkers = allChunks.get() + skippedChunks + records.size() > 0 || position.isPresent();
    try {
      Pass dryRun = new Pass(Optional.empty(), 0, blocksExpected + allChunks.get());
      dryRun.run();
      ArchiveFormat.Manifest manifest =
          new ArchiveFormat.Manifest(
                  dryRun.previous,
                  dryRun.blocks,
                  dryRun.lists,
                  databases,
                  dryRun.documents,
                  invites,
                  ArchiveVersion.CURRENT,
                  Map.of(),
                  Set.of())
              .withNotes(names, incompleteScopes);
      byte[] root = manifest.encode();
      if (ArchiveFormat.Manifest.decode(root).refusal().isPresent()) {
        throw new IOException(
            databases.size()
                + " databases do not fit into one archive; back up each database separately, or copy the store");
      }
      CarWriter car = CarWriter.begin(out, List.of(Cid.ofDagCbor(root)));
      car.add(Cid.ofDagCbor(root), root);
      long total = dryRun.blocks + allChunks.get();
      new Pass(Optional.of(car), dryRun.blocks, total).run();
      new ChunkWriter(car, Cid.ofDagCbor(root), dryRun.blocks, total).writeAll(chunks);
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

  /**
   * Adds the attachments that the node hosts for the selected member logs, and returns this writer.
   *
   * @param hasContent false to record only that the archive lacks these attachments
   */
  public ArchiveWriter withHosted(HostedChunks chunks, List<ScopeId> logs, boolean hasContent) {
    if (!hasContent) {
      chunks.forEachUpload(logs, (_, count) -> skippedChunks += count);
      return this;
    }
    hosted = Optional.of(chunks);
    hostedLogs = logs;
    return this;
  }

  /** Adds records of the application, and returns this writer. */
  public ArchiveWriter withRecords(List<byte[]> all) {
    records = List.copyOf(all);
    return this;
  }

  /** Marks the archive as one of several archives of a backup, and returns this writer. */
  public ArchiveWriter withPosition(Optional<ArchiveSeries.Position> inSeries) {
    position = inSeries;
    return this;
  }

  /** Returns the number of hosted chunks that were omitted because they are corrupt. */
  public long corruptChunks() {
    return corruptChunks;
  }

  /** Writes the sections after the blocks. */
  private final class ChunkWriter {
    private final CarWriter car;
    private final Cid manifest;
    private final long total;
    private long done;
    private long sections;

    ChunkWriter(CarWriter car, Cid manifest, long blocks, long total) {
      this.car = car;
      this.manifest = manifest;
      this.done = blocks;
      this.total = total;
    }

    void writeAll(Consumer<Consumer<byte[]>> chunks) {
      position.ifPresent(one -> add(ArchiveMarker.of(one).encode(manifest)));
      records.forEach(
          one -> add(new ArchiveMarker(ArchiveMarker.Kind.RECORD, 0, one).encode(manifest)));
      chunks.accept(this::addChunk);
      hosted.ifPresent(
          all ->
              all.forEachUpload(
                  hostedLogs,
                  (upload, _) -> {
                    add(ArchiveMarker.of(upload).encode(manifest));
                    corruptChunks +=
                        all.forEachGroup(upload, group -> group.forEach(this::addChunk));
                  }));
      if (skippedChunks + corruptChunks > 0) {
        add(
            new ArchiveMarker(ArchiveMarker.Kind.OMITTED, skippedChunks + corruptChunks)
                .encode(manifest));
      }
      if (announcesMarkers || sections > 0) {
        beginOnce();
        add(new ArchiveMarker(ArchiveMarker.Kind.END, sections).encode(manifest));
      }
    }

    /** Omits a marker that an earlier release has imported as a chunk. */
    private void addChunk(byte[] chunk) {
      if (!ArchiveMarker.isMarker(manifest, chunk)) {
        add(chunk);
        progress.at(Math.min(total, ++done), total);
      }
    }

    private void beginOnce() {
      if (sections == 0) {
        writeSection(new ArchiveMarker(ArchiveMarker.Kind.BEGIN, total - done).encode(manifest));
      }
    }

    private void add(byte[] bytes) {
      beginOnce();
      writeSection(bytes);
    }

    private void writeSection(byte[] bytes) {
      sections++;
      byte[] section = DagCbor.encode(Value.of(bytes));
      write(car, Cid.ofDagCbor(section), section);
    }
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
      if (!parts.isEmpty()) {
        closeList();
      }
      if (announcesMarkers) {
        closeList();
      }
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
