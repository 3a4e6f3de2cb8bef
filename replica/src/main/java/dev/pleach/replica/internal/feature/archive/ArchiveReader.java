package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.ArchiveVersion;
import dev.pleach.dag.car.internal.CarBlock;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.NewerVersionException;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.ArchiveSeries;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads an archive sequentially, and checks its hashes, format and order. The caller must check
 * signatures and permissions, and must check each stub against a purge record. All methods throw
 * {@link MalformedException} if the archive is invalid.
 *
 * <p>Not thread-safe.
 */
public final class ArchiveReader {
  private static final int CHUNK_SECTION_BYTES_MAX = ChunkTable.BYTES_MAX + 8;
  private static final String MANIFEST_MISMATCH = "its contents do not match its manifest";

  /** Receives what follows the blocks. The default methods discard their data. */
  public interface Receiver {
    default void onChunks(List<byte[]> chunks) {}

    default void onHostedChunks(HostedChunks.Upload upload, List<byte[]> chunks) {}

    default void onRecord(byte[] record) {}

    /** Rejects the archive by default, because a part must not pass as a complete backup. */
    default void onPosition(ArchiveSeries.Position position) {
      throw new MalformedException(
          "it is one of several archives of a backup, which only Pleach.restore can import");
    }
  }

  private final CarReader car;
  private final ArchiveFormat.Manifest manifest;
  private Optional<Cid> previousList = Optional.empty();
  private Optional<DocumentId> lastDocument = Optional.empty();
  private long lists;
  private long documents;
  private long blocksRead;
  private long omittedChunks;

  /** True if the last list was empty, which announces the markers. */
  private boolean expectsMarkers;

  /**
   * Reads the manifest.
   *
   * @throws NewerVersionException if a later release has written the archive
   */
  public ArchiveReader(CarReader car) throws IOException {
    this.car = car;
    CarBlock root = requireSection("manifest");
    if (!car.roots().equals(List.of(root.cid()))) {
      throw new MalformedException("it does not begin with its only root");
    }
    // The manifest of a later version may have other keys, so the version is checked first.
    int _ = ArchiveVersion.of(root.bytes());
    manifest = valueOrThrow("manifest", ArchiveFormat.Manifest.decode(root.bytes()));
  }

  public ArchiveFormat.Manifest manifest() {
    return manifest;
  }

  /** Returns the number of document blocks that have been read. */
  public long blocksRead() {
    return blocksRead;
  }

  /**
   * Returns true if another list follows. After the last list, checks that the contents match the
   * manifest.
   */
  public boolean hasList() {
    if (lists < manifest.lists()) {
      return true;
    }
    if (!previousList.equals(manifest.last())
        || blocksRead != manifest.blocks()
        || documents != manifest.documents()) {
      throw new MalformedException(MANIFEST_MISMATCH);
    }
    return false;
  }

  /** Reads the next list, and returns the blocks that it references. */
  public List<BlockRun> nextList() throws IOException {
    CarBlock section = requireSection("list");
    ArchiveFormat.BlockList list =
        valueOrThrow("list", ArchiveFormat.BlockList.decode(section.bytes(), manifest.version()));
    if (!list.previous().equals(previousList)) {
      throw new MalformedException("list " + lists + " does not follow the previous list");
    }
    previousList = Optional.of(section.cid());
    lists++;
    expectsMarkers = list.parts().isEmpty() && list.skipped().isEmpty();
    for (Cid unused : list.skipped()) {
      readBlock(unused);
    }
    List<BlockRun> runs = new ArrayList<>();
    long bytes = 0;
    for (ArchiveFormat.Part part : list.parts()) {
      BlockRun run = readRun(part, bytes);
      bytes += run.bytes();
      blocksRead += run.blocks().size();
      countDocument(run.document());
      runs.add(run);
    }
    return runs;
  }

  private BlockRun readRun(ArchiveFormat.Part part, long bytesBefore) throws IOException {
    List<SignedBlock> blocks = new ArrayList<>();
    long bytes = bytesBefore;
    for (Cid link : part.links()) {
      if (bytes >= ArchiveFormat.LIST_BYTES_THRESHOLD) {
        throw new MalformedException("a list has too many bytes");
      }
      Block block = readBlock(link).resolveStub();
      if (block.isStub() && manifest.version() == 1) {
        throw new MalformedException(
            "block " + block.cid() + " is a stub, which version 1 does not allow");
      }
      if (!block.document().equals(part.name().documentId())) {
        throw new MalformedException("block " + block.cid() + " belongs to another document");
      }
      bytes += block.length();
      blocks.add(new SignedBlock(block, Optional.empty()));
    }
    for (ArchiveFormat.PositionedSignature signed : part.signatures()) {
      Block block = blocks.get(signed.position()).block();
      blocks.set(signed.position(), new SignedBlock(block, Optional.of(signed.signature())));
    }
    return new BlockRun(part.name(), blocks);
  }

  /**
   * Reads all sections after the last list. The progress counts each chunk as a further block. If
   * the archive is one of several, the stream is not read beyond the end of the archive.
   */
  public void readRest(Receiver receiver, TransferProgress progress) throws IOException {
    Consumer<List<byte[]>> target = receiver::onChunks;
    List<byte[]> group = new ArrayList<>();
    long done = blocksRead;
    long total = blocksRead;
    long sections = 0;
    boolean isComplete = !expectsMarkers;
    boolean isInSeries = false;
    for (Optional<byte[]> next = nextBytes(); next.isPresent(); next = nextBytes(), sections++) {
      boolean isMarker = ArchiveMarker.isMarker(car.roots().get(0), next.get());
      if (isMarker || group.size() == ChunkTable.CHUNKS_PER_BATCH) {
        done += flush(group, target);
        progress.at(Math.min(done, total), total);
      }
      if (!isMarker) {
        group.add(next.get());
        continue;
      }
      ArchiveMarker marker = ArchiveMarker.decode(next.get());
      isComplete = false;
      switch (marker.kind()) {
        case BEGIN -> total = blocksRead + marker.number();
        case RECORD -> {
          if (marker.isPosition()) {
            isInSeries = true;
            receiver.onPosition(marker.toPosition());
          } else {
            receiver.onRecord(marker.body());
          }
        }
        case UPLOAD -> target = chunks -> receiver.onHostedChunks(marker.toUpload(), chunks);
        case OMITTED -> omittedChunks = marker.number();
        case END -> isComplete = marker.number() == sections;
      }
      if (isInSeries && marker.kind() == ArchiveMarker.Kind.END) {
        break;
      }
    }
    flush(group, target);
    if (!isComplete) {
      throw new MalformedException("it ends early: attachments are missing");
    }
    progress.at(total, total);
  }

  /** Returns the number of hosted chunks that the archive lacks, after {@link #readRest}. */
  public long omittedChunks() {
    return omittedChunks;
  }

  private static int flush(List<byte[]> group, Consumer<List<byte[]>> target) {
    List<byte[]> chunks = List.copyOf(group);
    group.clear();
    if (!chunks.isEmpty()) {
      target.accept(chunks);
    }
    return chunks.size();
  }

  private Optional<byte[]> nextBytes() throws IOException {
    return nextSection()
        .map(
            next -> {
              Decoded<Value> section = DagCbor.decode(next.bytes(), CHUNK_SECTION_BYTES_MAX);
              if (!(section.value().orElse(Value.NULL) instanceof Value.ByteString chunk)
                  || chunk.length() > ChunkTable.BYTES_MAX) {
                throw new MalformedException(MANIFEST_MISMATCH);
              }
              return chunk.bytes();
            });
  }

  /**
   * Counts a document, and checks that documents are ordered by id and that the blocks of each are
   * contiguous.
   */
  private void countDocument(DocumentId document) {
    int order = lastDocument.map(before -> document.compareTo(before)).orElse(1);
    if (order < 0) {
      throw new MalformedException("document " + document + " is out of order");
    }
    documents += order > 0 ? 1 : 0;
    lastDocument = Optional.of(document);
  }

  private Block readBlock(Cid expected) throws IOException {
    CarBlock section = requireSection("block");
    if (!section.cid().equals(expected)) {
      throw new MalformedException(
          section.cid() + " is not at the position that its list specifies");
    }
    return valueOrThrow("block " + section.cid(), Block.decode(section.bytes()));
  }

  private CarBlock requireSection(String what) throws IOException {
    return nextSection()
        .orElseThrow(
            () -> new MalformedException("it ends early: the next " + what + " is missing"));
  }

  private Optional<CarBlock> nextSection() throws IOException {
    return valueOrThrow("section", car.next());
  }

  private static <T> T valueOrThrow(String what, Decoded<T> decoded) {
    decoded
        .refusal()
        .ifPresent(
            reason -> {
              throw new MalformedException(what + ": " + reason);
            });
    return decoded.orThrow();
  }
}
