package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.history.DocumentUpdates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the blocks of one document in memory with their merged state, and finds the blocks that a
 * peer lacks. Not thread-safe.
 *
 * <p>Between {@link #open} and {@link #seal}, the last event has no block yet. Only {@link
 * LocalWriter} uses the graph then.
 */
final class BlockGraph {
  private final DocumentName name;
  private final DocumentId documentId;
  private final EventGraph<Payload> events;
  private final DocumentState state;
  private final BlockPages pages;
  private final BlockSignatures signatures;
  private final SignatureProofs proofs = new SignatureProofs();
  private final Map<Cid, Block> heads = new TreeMap<>();

  /**
   * The last block of each chain. An author has several chains if the author has undone a delete,
   * or if two replicas used its key.
   */
  private final Map<AuthorId, List<Block>> tips = new HashMap<>();

  /** Null until a version is needed, and after a block that may change the order of the tips. */
  private @Nullable VersionCache versionCache;

  BlockGraph(DocumentName name) {
    this.name = name;
    documentId = name.documentId();
    events = new EventGraph<>(this::loadPayload);
    state = DocumentCrdt.MAP.empty();
    pages = new BlockPages();
    signatures = new BlockSignatures();
  }

  private BlockGraph(BlockGraph original) {
    name = original.name;
    documentId = original.documentId;
    events = original.events.copy(this::loadPayload);
    state = original.state.copy();
    pages = original.pages.copy();
    signatures = original.signatures.copy();
    proofs.addAll(original.proofs);
    heads.putAll(original.heads);
    original.tips.forEach((author, own) -> tips.put(author, new ArrayList<>(own)));
    state.advance(events, events.size());
  }

  BlockGraph copy() {
    return new BlockGraph(this);
  }

  private Payload loadPayload(Cid cid) {
    return Payload.of(block(events.find(cid).orElseThrow()));
  }

  DocumentId documentId() {
    return documentId;
  }

  DocumentState state() {
    return state;
  }

  /** Merges valid blocks whose links are all present. */
  void merge(DocumentUpdates updates) {
    for (SignedBlock received : updates.blocks()) {
      if (!contains(received.block())) {
        int event = events.append(received.block(), Payload.of(received.block()));
        store(event, received.block());
        proofs.take(received).signature().ifPresent(signature -> addSignature(event, signature));
      }
    }
    for (SignedBlock proof : updates.proofs()) {
      if (!contains(proof.block())) {
        proofs.add(proof);
      }
    }
    state.advance(events, state.eventCount());
    events.releaseOps();
  }

  /** Merges the first ops of a local block. */
  void open(Block placeholder, Payload payload) {
    int event = events.append(placeholder, payload);
    events.replaceLast(placeholder.cid(), payload.opCount(), payload);
    state.causality().setOpenEvent(event);
    state.advance(events, event);
  }

  /** Merges further ops of the open block, which start at an op number. */
  void extend(Block placeholder, Payload payload, int firstNumber, List<Op> added) {
    events.replaceLast(placeholder.cid(), payload.opCount(), payload);
    state.extendLastEvent(firstNumber, added);
  }

  /** Gives the open event its final block, and returns the event. */
  int seal(Block block, Payload payload) {
    int event = events.size() - 1;
    events.replaceLast(block.cid(), block.opCount(), payload);
    state.causality().setOpenEvent(-1);
    store(event, block);
    events.releaseOps();
    return event;
  }

  private void store(int event, Block block) {
    pages.add(block);
    signatures.addBlock(events.chain(event), event, block);
    block.links().forEach(heads::remove);
    heads.put(block.cid(), block);
    List<Block> own = tips.computeIfAbsent(block.author(), any -> new ArrayList<>(1));
    if (versionCache != null
        && own.size() == 1
        && block.back().equals(Optional.of(own.get(0).cid()))) {
      versionCache.replace(own.get(0).tip(), block.tip(), event);
    } else {
      versionCache = null;
    }
    block.back().ifPresent(back -> own.removeIf(tip -> tip.cid().equals(back)));
    own.add(block);
  }

  /** Adds the signature of the last event of a chain. */
  void addSignature(int event, Signature signature) {
    signatures.addSignature(events.chain(event), signature);
  }

  boolean needsSignature(int event, Block next) {
    return signatures.isNeededBefore(events.chain(event), next);
  }

  boolean contains(Block block) {
    return events.contains(block);
  }

  Optional<Block> find(Cid cid) {
    Block head = heads.get(cid);
    int event = head == null ? events.find(cid).orElse(-1) : -1;
    return Optional.ofNullable(event < 0 ? head : block(event));
  }

  Block block(int event) {
    return pages.get(documentId, events, event);
  }

  List<Block> heads() {
    return List.copyOf(heads.values());
  }

  /** Returns true if an author has several chains besides those that only undo deletes. */
  private boolean isForked(AuthorId author) {
    List<Block> own = tips.getOrDefault(author, List.of());
    return own.size() > 1
        && own.stream().filter(tip -> !DeleteOverride.isOverride(tip)).count() > 1;
  }

  /** Returns the end of the longest chain of an author. */
  Optional<Block> lastOf(AuthorId author) {
    return tips.getOrDefault(author, List.of()).stream().max(Comparator.comparingLong(Block::seq));
  }

  /** Returns the {@linkplain EncodedVersion encoded version} of this graph. */
  byte[] version(boolean isWaiting) {
    return versionCache().toBytes(isWaiting);
  }

  private VersionCache versionCache() {
    if (versionCache == null) {
      List<Tip> all = new ArrayList<>();
      tips.values().forEach(own -> own.forEach(block -> all.add(block.tip())));
      versionCache = new VersionCache(all, events);
    }
    return versionCache;
  }

  DocumentUpdates all() {
    return updatesOf(IntStream.range(0, events.size()).toArray());
  }

  private DocumentUpdates updatesOf(int[] selected) {
    List<SignedBlock> blocks = new ArrayList<>(selected.length);
    for (int event : selected) {
      blocks.add(new SignedBlock(block(event), signatures.of(event)));
    }
    return new DocumentUpdates(name, blocks, proofs.after(blocks));
  }

  /**
   * Returns the blocks that a peer with a version may lack. A peer that is ahead in a chain is
   * assumed to have the local part of that chain. The assumption is wrong if the chain is forked,
   * so it is not made for a peer that waits for blocks.
   */
  DocumentUpdates missingIn(byte[] encoded) {
    int[] shared = versionCache().findSharedTips(encoded);
    EncodedVersion version = EncodedVersion.parse(encoded, index -> shared[index] < 0);
    List<Integer> known = new ArrayList<>();
    for (Tip tip : version.tips()) {
      Optional<Block> passed =
          lastOf(tip.author())
              .filter(
                  last ->
                      !version.isWaiting() && last.seq() < tip.seq() && !isForked(tip.author()));
      events.find(passed.map(Block::cid).orElse(tip.cid())).ifPresent(known::add);
    }
    // The newest known event usually has the tips of all former authors in its past.
    int newest = known.isEmpty() ? -1 : Collections.max(known);
    for (int event : shared) {
      newest = Math.max(newest, event);
    }
    for (int event : shared) {
      if (event >= 0 && (event == newest || !events.isAncestor(event, newest))) {
        known.add(event);
      }
    }
    return updatesOf(events.outsidePastOf(known));
  }

  /**
   * Returns a new graph with the blocks of an earlier version.
   *
   * @param needsProofs true if the blocks of the result may be exported
   */
  BlockGraph at(EncodedVersion version, boolean needsProofs) {
    int[] later =
        events.outsidePastOf(
            version.tips().stream()
                .map(
                    tip ->
                        events
                            .find(tip.cid())
                            .orElseThrow(
                                () ->
                                    new IllegalArgumentException(
                                        "this replica lacks the commit "
                                            + tip.cid()
                                            + " of the version: apply the updates of that version first")))
                .toList());
    List<SignedBlock> blocks =
        updatesOf(
                IntStream.range(0, events.size())
                    .filter(event -> Arrays.binarySearch(later, event) < 0)
                    .toArray())
            .blocks();
    BlockGraph earlier = new BlockGraph(name);
    earlier.merge(
        new DocumentUpdates(
            name,
            blocks,
            needsProofs ? SignatureProofs.select(all().withProofs(), blocks) : List.of()));
    return earlier;
  }

  List<DocumentCommit> commits() {
    List<DocumentCommit> commits = new ArrayList<>(events.size());
    for (int event = 0; event < events.size(); event++) {
      Block block = block(event);
      long time = state.causality().times().at(event); // 1 without a clock
      commits.add(
          new DocumentCommit(
              block.cid(),
              block.author(),
              block.seq(),
              block.links(),
              time > 1 ? OptionalLong.of(time) : OptionalLong.empty(),
              CommitMessage.find(Payload.of(block))));
    }
    return Collections.unmodifiableList(commits);
  }
}
