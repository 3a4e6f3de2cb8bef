package dev.pleach.inspector.internal.http;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Revision;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One row of the history on the node's page: a single commit, or consecutive commits in which one
 * author edited one text.
 *
 * <p>Only the first commit of a group has parents outside the group, and only the last commit has
 * children outside the group. Grouping therefore hides no branch and no merge. Not thread-safe.
 */
final class CommitGroup {
  /** The longest pause within a group. Typed text records its time only once a minute. */
  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  private final Revision first;
  private final Optional<ContainerRef> editedText;
  private final List<Block> blocks = new ArrayList<>();
  private Revision last;

  private CommitGroup(Revision first, Optional<ContainerRef> editedText) {
    this.first = first;
    this.last = first;
    this.editedText = editedText;
  }

  /**
   * Groups the commits of a document. The revisions and the result are in topological order.
   *
   * @param blocks the blocks by their CID; a commit without a block forms a group without changes
   */
  static List<CommitGroup> group(List<Revision> revisions, Map<Cid, Block> blocks) {
    Map<Cid, Integer> childCounts = new HashMap<>();
    for (Revision revision : revisions) {
      revision.parents().forEach(parent -> childCounts.merge(parent, 1, Integer::sum));
    }
    Map<Cid, CommitGroup> byLastCommit = new LinkedHashMap<>();
    for (Revision revision : revisions) {
      Optional<Block> block = Optional.ofNullable(blocks.get(revision.commit()));
      Optional<ContainerRef> text = block.flatMap(CommitFormatter::editedText);
      CommitGroup group =
          onlyParent(revision)
              .filter(parent -> childCounts.getOrDefault(parent, 0) == 1)
              .flatMap(parent -> Optional.ofNullable(byLastCommit.get(parent)))
              .filter(previous -> previous.canAppend(revision, text))
              .orElseGet(() -> new CommitGroup(revision, text));
      byLastCommit.remove(group.last.commit());
      group.last = revision;
      block.ifPresent(group.blocks::add);
      byLastCommit.put(revision.commit(), group);
    }
    return List.copyOf(byLastCommit.values());
  }

  private static Optional<Cid> onlyParent(Revision revision) {
    List<Cid> parents = revision.parents();
    return parents.size() == 1 ? Optional.of(parents.get(0)) : Optional.empty();
  }

  private boolean canAppend(Revision next, Optional<ContainerRef> text) {
    Duration pause =
        Duration.between(last.time().orElse(Instant.EPOCH), next.time().orElse(Instant.EPOCH));
    return text.isPresent()
        && text.equals(editedText)
        && next.author().equals(last.author())
        && next.counts() == last.counts()
        && pause.compareTo(PAUSE_MAX) <= 0;
  }

  Revision first() {
    return first;
  }

  Revision last() {
    return last;
  }

  /** Returns short lines that describe the changes of all commits of the group. */
  List<String> changes() {
    return editedText
        .map(text -> CommitFormatter.ofTextEdits(text, blocks))
        .orElseGet(() -> blocks.isEmpty() ? List.of() : CommitFormatter.of(blocks.get(0)));
  }
}
