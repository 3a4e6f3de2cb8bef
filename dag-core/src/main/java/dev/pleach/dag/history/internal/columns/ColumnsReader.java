package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.codec.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes blocks from columns one at a time. The reader rebuilds and hashes the canonical bytes of
 * each block, so every returned block is well-formed.
 */
public final class ColumnsReader {
  static final int AUTHOR = 0x01;
  static final int BACK = 0x02;
  static final int PARENTS = 0x04;
  static final int AUTHORITY = 0x08;
  static final int OPS = 0x10;
  static final int TYPE = 0x20;
  static final int HEIGHT = 0x40;
  static final int VERBATIM = 0x80;

  /** The flags that the row layout stores. The other flags are implied in that layout. */
  static final int FLAGS_IN_ROW = 0x3f;

  /** The decoding state of one author's chain. */
  static final class AuthorState {
    final AuthorId id;
    final int row;
    @Nullable Block latestBlock;

    /** The predicted position of the author's next op. */
    long position;

    AuthorState(AuthorId id, int row) {
      this.id = id;
      this.row = row;
    }

    List<Cid> authority() {
      return latestBlock == null ? List.of() : latestBlock.fields().authority();
    }

    boolean isNext(Block block) {
      return latestBlock != null
          && block.seq() == latestBlock.seq() + 1
          && block.back().equals(Optional.of(latestBlock.cid()));
    }
  }

  private final DocumentId document;
  private final Columns columns;
  private final LinkCodec links;
  private final @Nullable PayloadColumns payloads;
  private final List<AuthorState> authors = new ArrayList<>();

  private @Nullable AuthorState lastAuthor;

  // The state of the block that is being read.
  private @Nullable AuthorState author;
  private long position;
  private long height;
  private long lamport;
  private boolean isVerbatim;

  ColumnsReader(
      DocumentId document, Columns columns, LinkCodec links, @Nullable PayloadColumns payloads) {
    this.document = document;
    this.columns = columns;
    this.links = links;
    this.payloads = payloads;
  }

  /**
   * Decodes the output of {@link ColumnsWriter#write}.
   *
   * @param blocksMax input with more blocks is rejected
   * @throws MalformedException if the bytes are not columns of well-formed blocks
   */
  public static List<Block> read(DocumentId document, byte[] bytes, int blocksMax) {
    List<Block> blocks = new ArrayList<>();
    read(
        document,
        bytes,
        count -> {
          if (count > blocksMax) {
            throw new MalformedException(count + " blocks, at most " + blocksMax);
          }
          return EarlierBlocks.in(blocks);
        });
    return blocks;
  }

  /** Decodes blocks into a target, which is created from the number of blocks. */
  public static void read(DocumentId document, byte[] bytes, IntFunction<EarlierBlocks> target) {
    Columns columns = Columns.of(bytes);
    LinkCodec links = new LinkCodec(columns, target.apply(columns.flags.remaining()));
    new ColumnsReader(document, columns, links, new PayloadColumns(columns, links))
        .readAll(Integer.MAX_VALUE);
  }

  /** Returns a reader for the row layout, in which payloads are stored verbatim. */
  static ColumnsReader forRowLayout(DocumentId document, Columns row, List<Block> blocks) {
    return new ColumnsReader(document, row, new LinkCodec(row, EarlierBlocks.in(blocks)), null);
  }

  /**
   * Registers an author before any block is read. The first registered author is the author of the
   * first block.
   */
  void registerAuthor(AuthorId author) {
    authors.add(new AuthorState(author, authors.size()));
    lastAuthor = authors.get(0);
  }

  void readAll(int blocksMax) {
    while (hasNext()) {
      if (links.size() == blocksMax) {
        throw new MalformedException("more than " + blocksMax + " records");
      }
      accept(read(null));
    }
  }

  /** Returns true if a block follows. Throws if only other bytes follow. */
  boolean hasNext() {
    if (columns.flags.isFullyRead() && !columns.isFullyRead()) {
      throw new MalformedException("unread bytes in the columns after the last block");
    }
    return !columns.flags.isFullyRead();
  }

  /**
   * Reads a block. Later blocks cannot refer to the block until it is {@linkplain #accept
   * accepted}.
   *
   * @param expected a block that is returned without hashing if it has the decoded fields
   */
  Block read(@Nullable Block expected) {
    BlockFields fields = readFields();
    try {
      return expected != null && hasFields(expected, fields)
          ? expected
          : Block.of(fields).resolveStub();
    } catch (IllegalArgumentException e) {
      throw invalid(e);
    }
  }

  /** Works like {@link #read}, but returns only the fields of the block. */
  BlockFields readFields() {
    int flags = columns.flags.next();
    isVerbatim = (flags & VERBATIM) != 0;
    if (columns.isRowLayout && flags > FLAGS_IN_ROW) {
      throw new MalformedException("flags " + flags);
    }
    AuthorState blockAuthor = readAuthor(flags);
    author = blockAuthor;
    height = 1;
    lamport = 1;
    long seq;
    Optional<Cid> back;
    if ((flags & BACK) != 0) {
      seq = columns.numbers.number(Block.SEQ_MAX);
      back = seq == 1 ? Optional.empty() : Optional.of(readParent());
    } else if (blockAuthor.latestBlock != null) {
      seq = blockAuthor.latestBlock.seq() + 1;
      back = Optional.of(dependOn(blockAuthor.latestBlock));
    } else {
      throw new MalformedException(
          "a block continues the chain of an author who has no previous block");
    }
    List<Cid> parents = (flags & PARENTS) != 0 ? readLinks(this::readParent) : List.of();
    try {
      return readRest(flags, blockAuthor, seq, back, parents);
    } catch (IllegalArgumentException e) {
      throw invalid(e);
    }
  }

  private static MalformedException invalid(IllegalArgumentException cause) {
    return new MalformedException("invalid block: " + cause.getMessage());
  }

  /** Returns true if the payload of the block that was just read is not split into columns. */
  boolean isVerbatim() {
    return isVerbatim;
  }

  private static boolean hasFields(Block block, BlockFields fields) {
    return !block.isOpened()
        && block.payloadType() != Block.TYPE_STUB
        && block.payloadType() == fields.payloadType()
        && block.author().equals(fields.author())
        && block.document().equals(fields.document())
        && block.seq() == fields.seq()
        && block.height() == fields.height()
        && block.lamport() == fields.lamport()
        && block.opCount() == fields.opCount()
        && block.back().equals(fields.back())
        && block.parents().equals(fields.parents())
        && block.fields().authority().equals(fields.authority())
        && Arrays.equals(block.payload(), fields.payload());
  }

  /**
   * Accepts the block that was just read, so that later blocks can refer to it, and returns the
   * state of its author.
   */
  AuthorState accept(Block block) {
    return accept(block, Objects.requireNonNull(author), position);
  }

  /** Accepts a block that the writer has not read back. */
  AuthorState accept(Block block, AuthorState blockAuthor, long nextPosition) {
    if (blockAuthor.row == authors.size()) {
      authors.add(blockAuthor);
    }
    blockAuthor.latestBlock = block;
    blockAuthor.position = nextPosition;
    lastAuthor = blockAuthor;
    links.add(block);
    return blockAuthor;
  }

  private AuthorState readAuthor(int flags) {
    if ((flags & AUTHOR) == 0) {
      if (lastAuthor == null) {
        throw new MalformedException("a block without an author");
      }
      return lastAuthor;
    }
    int row = columns.numbers.count(columns.isRowLayout ? authors.size() - 1 : authors.size());
    return row < authors.size()
        ? authors.get(row)
        : new AuthorState(AuthorId.of(columns.ids.take(LinkCodec.DIGEST_BYTES)), row);
  }

  private BlockFields readRest(
      int flags, AuthorState blockAuthor, long seq, Optional<Cid> back, List<Cid> parents) {
    List<Cid> authority =
        (flags & AUTHORITY) == 0
            ? blockAuthor.authority()
            : readLinks(columns.isRowLayout ? links::readDigest : links::read);
    int ops = (flags & OPS) != 0 ? columns.numbers.count(Block.OPS_MAX) : 1;
    long type = (flags & TYPE) != 0 ? columns.numbers.number(Long.MAX_VALUE) : Block.TYPE_OPS;
    if (columns.isRowLayout ? links.hasNewExternalLink() : (flags & HEIGHT) != 0) {
      height = columns.numbers.number(Block.COUNT_MAX);
      lamport = columns.numbers.number(Block.COUNT_MAX);
    }
    byte[] payload;
    if (payloads == null || isVerbatim) {
      payload = columns.payloads.take(columns.sizes.count(Block.PAYLOAD_BYTES_MAX));
      position = blockAuthor.position;
    } else {
      position = payloads.read(ops, blockAuthor.position);
      payload = payloads.payload();
    }
    return new BlockFields(
        blockAuthor.id,
        back,
        authority,
        document,
        height,
        lamport,
        ops,
        payload,
        parents,
        seq,
        type);
  }

  private List<Cid> readLinks(Supplier<Cid> link) {
    int count = columns.numbers.count(Block.LINKS_MAX);
    List<Cid> read = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      read.add(link.get());
    }
    return read;
  }

  private Cid readParent() {
    int distance = links.readDistance();
    return links.isInternal(distance)
        ? dependOn(links.internalBlock(distance))
        : links.externalCid(distance);
  }

  private Cid dependOn(Block dependency) {
    height = Math.max(height, dependency.height() + 1);
    lamport = Math.max(lamport, dependency.nextLamport());
    return dependency.cid();
  }
}
