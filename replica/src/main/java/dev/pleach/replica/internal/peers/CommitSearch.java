package dev.pleach.replica.internal.peers;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.BlockStore;
import dev.pleach.replica.internal.scheduling.BackgroundJob;
import dev.pleach.replica.internal.store.PackStore;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the documents that contain given commits, one step at a time. A block has its own record
 * for at least some seconds. Later it may be in a pack, in which case the documents that have packs
 * are searched. Must be used only on the engine thread.
 */
final class CommitSearch implements BackgroundJob {
  private final BlockStore blocks;
  private final PackStore packs;
  private final Iterator<Cid> commits;
  private final Set<Cid> packed = new HashSet<>();
  private final Set<DocumentId> found = new LinkedHashSet<>();
  private Optional<DocumentId> last = Optional.empty();

  CommitSearch(BlockStore blocks, PackStore packs, List<Cid> commits) {
    this.blocks = blocks;
    this.packs = packs;
    this.commits = commits.iterator();
  }

  @Override
  public boolean step() {
    if (commits.hasNext()) {
      Cid commit = commits.next();
      blocks
          .get(commit)
          .ifPresentOrElse(
              signed -> found.add(signed.block().document()), () -> packed.add(commit));
      return true;
    }
    last = packed.isEmpty() ? Optional.empty() : packs.documentAfter(last);
    last.filter(document -> packed.removeIf(packs.indexOf(document)::contains))
        .ifPresent(found::add);
    return last.isPresent();
  }

  /**
   * Returns the documents once the last step has run, or empty if one of the commits is not stored
   * here.
   */
  Optional<Set<DocumentId>> documents() {
    return packed.isEmpty() ? Optional.of(found) : Optional.empty();
  }
}
