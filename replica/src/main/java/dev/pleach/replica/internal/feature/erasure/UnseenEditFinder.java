package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.internal.kernel.commit.LocalAuthor;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the local blocks of a document that the author of an erasure entry had not received. Must
 * be used only on the engine thread.
 */
public final class UnseenEditFinder {
  private final LocalStore local;
  private final HistoryReader histories;
  private final LocalAuthor author;
  private Set<AuthorId> authors = Set.of();

  public UnseenEditFinder(LocalStore local, HistoryReader histories, LocalAuthor author) {
    this.local = local;
    this.histories = histories;
    this.author = author;
  }

  /** Reads the current and former author ids of this device. Called once for each batch. */
  void refreshAuthors() {
    authors = new HashSet<>(author.formerAuthors());
    authors.add(author.id());
  }

  public boolean isLocalAuthor(AuthorId author) {
    return authors.contains(author);
  }

  /**
   * Returns all blocks of a document if the erasing device had not seen some local blocks.
   * Otherwise returns an empty list.
   */
  public List<Block> historyIfUnseen(DocumentId document, SeenBlockSet seen) {
    boolean isAny =
        local.rows().tips(document).stream()
            .anyMatch(tip -> isLocalAuthor(tip.author()) && !seen.contains(tip));
    return isAny ? histories.read(document) : List.of();
  }

  List<Block> history(DocumentId document) {
    return histories.read(document);
  }

  /** Returns the local blocks of a history that are not in the given set. */
  public Set<Cid> unseenLocalBlocks(List<Block> history, SeenBlockSet seen) {
    Set<Cid> unseen = seen.unseen(history);
    history.stream()
        .filter(block -> !isLocalAuthor(block.author()))
        .forEach(b -> unseen.remove(b.cid()));
    return unseen;
  }

  /**
   * Counts the local blocks that the erasing device had not seen. Reads only the blocks that are
   * newer than those.
   */
  int countUnseenLocalBlocks(DocumentId document, SeenBlockSet seen) {
    List<Tip> tips = local.rows().tips(document);
    if (tips.stream().noneMatch(tip -> isLocalAuthor(tip.author()) && !seen.contains(tip))) {
      return 0;
    }
    // The walk goes from the highest block down, so a block is visited after all its descendants.
    TreeMap<Block, Boolean> isSeen = new TreeMap<>(Block.TOPOLOGICAL);
    local
        .heads(document)
        .heads()
        .forEach(head -> isSeen.put(local.blocks().require(document, head).block(), false));
    int count = 0;
    while (isSeen.containsValue(false)) {
      Map.Entry<Block, Boolean> next = isSeen.pollLastEntry();
      boolean isNextSeen = next.getValue() || seen.contains(next.getKey().tip());
      count += !isNextSeen && isLocalAuthor(next.getKey().author()) ? 1 : 0;
      next.getKey()
          .links()
          .forEach(
              link ->
                  isSeen.merge(
                      local.blocks().require(document, link).block(),
                      isNextSeen,
                      Boolean::logicalOr));
    }
    return count;
  }
}
