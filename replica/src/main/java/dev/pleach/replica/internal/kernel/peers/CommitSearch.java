package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.store.BlockKey;
import dev.pleach.replica.internal.kernel.store.PackIndex;
import dev.pleach.replica.internal.kernel.store.PackStore;
import dev.pleach.replica.internal.kernel.store.UnpackedBlocks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Finds the documents that contain given commits, one step at a time. A recent block has its own
 * record or is in a cached small document. Otherwise the packs, the stubs and all small documents
 * are searched. A stub can claim any CID, so stubs count only for a commit whose original is not
 * stored, and then all documents with such a stub count. Must be used only on the engine thread.
 */
final class CommitSearch implements BackgroundJob {
  private static final int STUBS_PER_STEP = 1_024;

  private final UnpackedBlocks blocks;
  private final PackStore packs;
  private final BackgroundJob search;
  private Iterator<Cid> unchecked;
  private final Set<Cid> withoutOriginal = new HashSet<>();
  private final List<BlockKey> stubs = new ArrayList<>();
  private final Set<DocumentId> found = new TreeSet<>();
  private Optional<DocumentId> lastPacked = Optional.empty();
  private Optional<BlockKey> lastStub = Optional.empty();

  CommitSearch(UnpackedBlocks blocks, PackStore packs, List<Cid> commits) {
    this.blocks = blocks;
    this.packs = packs;
    withoutOriginal.addAll(commits);
    unchecked = commits.iterator();
    BooleanSupplier smallDocuments = blocks.smallDocumentScan(this::onOriginal);
    // A small document may be expanded between two steps, so the other places are searched twice.
    search =
        BackgroundJob.inOrder(
            List.of(
                this::searchRecent,
                this::searchExpanded,
                smallDocuments::getAsBoolean,
                this::restart,
                this::searchExpanded));
  }

  @Override
  public boolean step() {
    return !withoutOriginal.isEmpty() && search.step();
  }

  private void onOriginal(DocumentId document, Cid cid) {
    if (withoutOriginal.remove(cid)) {
      found.add(document);
    }
  }

  private boolean searchRecent() {
    blocks.forEachRecentSmallBlock(
        signed -> onOriginal(signed.block().document(), signed.block().cid()));
    return false;
  }

  private boolean restart() {
    unchecked = List.copyOf(withoutOriginal).iterator();
    lastPacked = Optional.empty();
    lastStub = Optional.empty();
    return false;
  }

  private boolean searchExpanded() {
    if (!unchecked.hasNext()) {
      return (lastStub.isEmpty() && searchNextPacks()) || searchNextStubs();
    }
    Cid commit = unchecked.next();
    if (withoutOriginal.contains(commit)) {
      blocks.documentOfOriginal(commit).ifPresent(document -> onOriginal(document, commit));
    }
    return true;
  }

  private boolean searchNextPacks() {
    lastPacked = packs.documentAfter(lastPacked);
    lastPacked.ifPresent(this::searchPacks);
    return lastPacked.isPresent();
  }

  private void searchPacks(DocumentId document) {
    PackIndex index = packs.indexOf(document);
    for (Cid commit : withoutOriginal.stream().filter(index::contains).toList()) {
      if (index.findReadable(commit).filter(signed -> signed.block().isStub()).isPresent()) {
        stubs.add(new BlockKey(document, commit));
      } else {
        onOriginal(document, commit);
      }
    }
  }

  private boolean searchNextStubs() {
    List<BlockKey> page = blocks.stubsAfter(lastStub, STUBS_PER_STEP);
    for (BlockKey stub : page) {
      lastStub = Optional.of(stub);
      if (withoutOriginal.contains(stub.cid())) {
        stubs.add(stub);
      }
    }
    return page.size() == STUBS_PER_STEP;
  }

  /**
   * Returns the documents once the last step has run, or empty if one of the commits is not stored
   * here.
   */
  Optional<Set<DocumentId>> documents() {
    return missing().isEmpty() ? Optional.of(found()) : Optional.empty();
  }

  /** Returns the documents of the stored commits, once the last step has run. */
  Set<DocumentId> found() {
    Set<DocumentId> all = new LinkedHashSet<>(found);
    stubs.stream()
        .filter(stub -> withoutOriginal.contains(stub.cid()))
        .forEach(stub -> all.add(stub.document()));
    return all;
  }

  /** Returns the commits that are not stored, once the last step has run. */
  Set<Cid> missing() {
    Set<Cid> missing = new HashSet<>(withoutOriginal);
    stubs.forEach(stub -> missing.remove(stub.cid()));
    return missing;
  }
}
