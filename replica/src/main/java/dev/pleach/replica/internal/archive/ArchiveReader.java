package dev.pleach.replica.internal.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.CarBlock;
import dev.pleach.dag.car.CarReader;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.replica.internal.chunk.ChunkTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads an archive sequentially, and checks its hashes, format and order. The caller must check
 * signatures and permissions. All methods throw {@link MalformedException} if the archive is
 * invalid.
 *
 * <p>Not thread-safe.
 */
public final class ArchiveReader {
  private static final int CHUNK_SECTION_BYTES_MAX = ChunkTable.BYTES_MAX + 8;
  private static final String NOT_AS_SAID = "its contents do not match its manifest";

  private final CarReader car;
  private final Bundle.Manifest manifest;
  private Optional<Cid> previous = Optional.empty();
  private Optional<DocumentId> last = Optional.empty();
  private long lists;
  private long documents;
  private long read;

  /** Reads the manifest. */
  public ArchiveReader(CarReader car) throws IOException {
    this.car = car;
    CarBlock root = require("manifest");
    if (!car.roots().equals(List.of(root.cid()))) {
      throw new MalformedException("it does not begin with its only root");
    }
    manifest = accepted("manifest", Bundle.Manifest.decode(root.bytes()));
  }

  public Bundle.Manifest manifest() {
    return manifest;
  }

  /** Returns the number of document blocks that have been read. */
  public long blocksRead() {
    return read;
  }

  /**
   * Returns true if another list follows. After the last list, checks that the contents match the
   * manifest.
   */
  public boolean hasList() {
    if (lists < manifest.lists()) {
      return true;
    }
    if (!previous.equals(manifest.last())
        || read != manifest.blocks()
        || documents != manifest.documents()) {
      throw new MalformedException(NOT_AS_SAID);
    }
    return false;
  }

  /** Reads the next list, and returns the blocks that it references. */
  public List<Piece> nextList() throws IOException {
    CarBlock section = require("list");
    Bundle.Names list = accepted("list", Bundle.Names.decode(section.bytes()));
    if (!list.previous().equals(previous)) {
      throw new MalformedException("list " + lists + " does not follow the previous list");
    }
    previous = Optional.of(section.cid());
    lists++;
    for (Cid unused : list.passedOver()) {
      block(unused);
    }
    List<Piece> pieces = new ArrayList<>();
    long bytes = 0;
    for (Bundle.Part part : list.parts()) {
      Piece piece = piece(part, bytes);
      bytes += piece.bytes();
      read += piece.blocks().size();
      countDocument(piece.document());
      pieces.add(piece);
    }
    return pieces;
  }

  private Piece piece(Bundle.Part part, long bytesBefore) throws IOException {
    List<SignedBlock> blocks = new ArrayList<>();
    long bytes = bytesBefore;
    for (Cid link : part.links()) {
      if (bytes >= Bundle.BYTES_CLOSING) {
        throw new MalformedException("a list has too many bytes");
      }
      Block block = block(link);
      if (!block.document().equals(part.name().documentId())) {
        throw new MalformedException("block " + block.cid() + " belongs to another document");
      }
      bytes += block.length();
      blocks.add(new SignedBlock(block, Optional.empty()));
    }
    for (Bundle.Signed signed : part.signatures()) {
      Block block = blocks.get(signed.position()).block();
      blocks.set(signed.position(), new SignedBlock(block, Optional.of(signed.signature())));
    }
    return new Piece(part.name(), blocks);
  }

  /**
   * Reads the next group of the chunks that follow the last list. Returns an empty list at the end
   * of the archive.
   */
  public List<byte[]> nextChunks() throws IOException {
    List<byte[]> together = new ArrayList<>();
    while (together.size() < ChunkTable.TOGETHER) {
      Optional<CarBlock> next = next();
      if (next.isEmpty()) {
        break;
      }
      Decoded<Value> section = DagCbor.decode(next.get().bytes(), CHUNK_SECTION_BYTES_MAX);
      if (!(section.value().orElse(Value.NULL) instanceof Value.ByteString chunk)
          || chunk.length() > ChunkTable.BYTES_MAX) {
        throw new MalformedException(NOT_AS_SAID);
      }
      together.add(chunk.bytes());
    }
    return together;
  }

  /**
   * Counts a document, and checks that documents are ordered by id and that the blocks of each are
   * contiguous.
   */
  private void countDocument(DocumentId document) {
    int order = last.map(before -> document.compareTo(before)).orElse(1);
    if (order < 0) {
      throw new MalformedException("document " + document + " is out of order");
    }
    documents += order > 0 ? 1 : 0;
    last = Optional.of(document);
  }

  private Block block(Cid named) throws IOException {
    CarBlock section = require("block");
    if (!section.cid().equals(named)) {
      throw new MalformedException(
          section.cid() + " is not at the position that its list specifies");
    }
    return accepted("block " + section.cid(), Block.decode(section.bytes()));
  }

  private CarBlock require(String what) throws IOException {
    return next()
        .orElseThrow(
            () -> new MalformedException("it ends early: the next " + what + " is missing"));
  }

  private Optional<CarBlock> next() throws IOException {
    return accepted("section", car.next());
  }

  private static <T> T accepted(String what, Decoded<T> decoded) {
    decoded
        .refusal()
        .ifPresent(
            reason -> {
              throw new MalformedException(what + ": " + reason);
            });
    return decoded.orThrow();
  }
}
