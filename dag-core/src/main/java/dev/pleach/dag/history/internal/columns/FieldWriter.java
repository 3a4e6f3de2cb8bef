package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.history.internal.columns.ColumnsReader.AuthorState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of a block, omitting the fields that can be derived from the preceding blocks.
 */
final class FieldWriter {
  private final Columns columns;
  private final LinkCodec links;
  private final Map<AuthorId, AuthorState> authors = new HashMap<>();
  private @Nullable AuthorState lastAuthor;

  FieldWriter(Columns columns, LinkCodec links) {
    this.columns = columns;
    this.links = links;
  }

  /**
   * Returns the state of the block's author, or empty if no earlier block of this author was
   * written.
   */
  Optional<AuthorState> author(Block block) {
    return Optional.ofNullable(authors.get(block.author()));
  }

  int authorCount() {
    return authors.size();
  }

  /**
   * Records the author of the block that was just written, so that later blocks can continue this
   * author's chain.
   */
  void accept(AuthorState author) {
    authors.putIfAbsent(author.id, author);
    lastAuthor = author;
  }

  /** Writes all fields of a block. The payload is written only if it is stored verbatim. */
  void write(Block block, boolean isVerbatim) {
    Optional<AuthorState> author = author(block);
    boolean isFirstInRow = columns.isRowLayout && authors.isEmpty();
    boolean isSameAuthor = isFirstInRow || (author.isPresent() && author.get() == lastAuthor);
    boolean continuesChain = author.isPresent() && author.get().isNext(block);
    List<Cid> authority = block.fields().authority();
    boolean isSameAuthority =
        authority.equals(author.map(AuthorState::authority).orElse(List.of()));
    boolean isHeightExplicit =
        columns.isRowLayout ? hasExternalLink(block) : !hasDerivableHeight(block);
    int flags =
        (isSameAuthor ? 0 : ColumnsReader.AUTHOR)
            | (continuesChain ? 0 : ColumnsReader.BACK)
            | (block.parents().isEmpty() ? 0 : ColumnsReader.PARENTS)
            | (isSameAuthority ? 0 : ColumnsReader.AUTHORITY)
            | (block.opCount() == 1 ? 0 : ColumnsReader.OPS)
            | (block.payloadType() == Block.TYPE_OPS ? 0 : ColumnsReader.TYPE)
            | (isHeightExplicit ? ColumnsReader.HEIGHT : 0)
            | (isVerbatim ? ColumnsReader.VERBATIM : 0);
    columns.flags.put(columns.isRowLayout ? flags & ColumnsReader.FLAGS_IN_ROW : flags);
    if (!isSameAuthor) {
      writeAuthor(block.author(), author);
    }
    if (!continuesChain) {
      columns.numbers.putNumber(block.seq());
      block.back().ifPresent(links::write);
    }
    if (!block.parents().isEmpty()) {
      columns.numbers.putNumber(block.parents().size());
      block.parents().forEach(links::write);
    }
    if (!isSameAuthority) {
      columns.numbers.putNumber(authority.size());
      authority.forEach(columns.isRowLayout ? links::writeDigest : links::write);
    }
    writeRest(block, isHeightExplicit, isVerbatim);
  }

  private void writeAuthor(AuthorId id, Optional<AuthorState> known) {
    columns.numbers.putNumber(known.map(author -> author.row).orElse(authors.size()));
    if (known.isEmpty() && !columns.isRowLayout) {
      columns.ids.put(id.bytes());
    }
  }

  private void writeRest(Block block, boolean isHeightExplicit, boolean isVerbatim) {
    if (block.opCount() != 1) {
      columns.numbers.putNumber(block.opCount());
    }
    if (block.payloadType() != Block.TYPE_OPS) {
      columns.numbers.putNumber(block.payloadType());
    }
    if (isHeightExplicit) {
      columns.numbers.putNumber(block.height());
      columns.numbers.putNumber(block.lamport());
    }
    if (isVerbatim) {
      byte[] payload = block.payload();
      columns.sizes.putNumber(payload.length);
      columns.payloads.put(payload);
    }
  }

  boolean hasExternalLink(Block block) {
    for (Cid link : block.links()) {
      if (links.find(link).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns true if the height and the Lamport number equal the values derived from the linked
   * blocks that were already written.
   */
  boolean hasDerivableHeight(Block block) {
    long height = 1;
    long lamport = 1;
    for (Cid link : block.links()) {
      Optional<Block> linked = links.find(link);
      height = Math.max(height, linked.map(Block::height).orElse(0L) + 1);
      lamport = Math.max(lamport, linked.map(Block::nextLamport).orElse(1L));
    }
    return block.height() == height && block.lamport() == lamport;
  }
}
