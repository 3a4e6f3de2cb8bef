package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Heads;
import dev.pleach.dag.sync.internal.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the heads that the two sides of an exchange have announced to each other. A side may omit
 * its heads if its block count identifies them: a document only grows, so on one side each block
 * count corresponds to one set of heads.
 */
public final class AnnouncedHeads {
  private static final int ANNOUNCED_MAX = 4;

  /** A set of heads, identified by its size and its hash. */
  private record Fingerprint(long count, Digest hash) {
    static Fingerprint of(Heads heads) {
      return new Fingerprint(heads.count(), heads.state());
    }

    static Fingerprint of(Frontier frontier) {
      return new Fingerprint(frontier.heads().size(), frontier.stateDigest());
    }
  }

  /** The heads that the peer announced last. */
  private Optional<Fingerprint> theirs = Optional.empty();

  /** The peer's last heads as a list, unless they are heads that this side announced. */
  private Optional<Heads> theirsListed = Optional.empty();

  /** The heads that the peer announced in DOC_OPEN or DOC_DELTA, whose blocks it must supply. */
  private Optional<Heads> offered = Optional.empty();

  /** The heads that the peer announced first, or that it was last found to have changed to. */
  private Optional<Fingerprint> theirsBefore = Optional.empty();

  /** The number of local blocks at the start of the exchange, and the number received since. */
  private long initialBlocks;

  private long received;

  /** True once blocks have been added that were not in the packs of the exchange. */
  private boolean hasOutsideBlocks;

  private boolean hasSentSignedDescendants;

  /** The block count at which the peer reported having exactly the union of both sides, or -1. */
  private long theirUnion = -1;

  /**
   * The heads that this side announced, keyed by the block count at the time. The count
   * distinguishes announcements that cross the peer's answer in transit.
   */
  private final Map<Long, Fingerprint> announced = new BoundedFifoMap<>(ANNOUNCED_MAX);

  /** Returns the heads that the peer announced last, or an empty list if they were not listed. */
  List<Cid> theirListed() {
    return theirsListed.map(Heads::listed).orElse(List.of());
  }

  /** Returns the heads that the peer must supply, or an empty list if they were not listed. */
  List<Cid> offeredList() {
    return offered.map(Heads::listed).orElse(List.of());
  }

  /** Returns the heads that the peer must supply, whether or not they were listed. */
  Optional<Heads> offered() {
    return offered;
  }

  /** Records that this side announces its heads, and returns them. */
  Heads announce(DocumentView view) {
    return announce(view.heads(), view.blockCount());
  }

  /** Records and returns the announced heads of a document that may be absent locally. */
  Heads announce(Frontier frontier, long blocks) {
    Heads mine = Heads.of(frontier);
    announced.put(blocks, Fingerprint.of(mine));
    return mine;
  }

  /** Records heads for which the peer has offered to send all ancestors. */
  void recordOffered(Heads heads) {
    offered = Optional.of(heads);
    recordPeerHeads(heads);
  }

  void recordPeerHeads(Heads heads) {
    theirsListed = Optional.of(heads);
    recordPeerHeads(Fingerprint.of(heads));
  }

  private void recordPeerHeads(Fingerprint fingerprint) {
    theirs = Optional.of(fingerprint);
    theirUnion = -1;
    if (theirsBefore.isEmpty()) {
      theirsBefore = theirs;
    }
  }

  private void recordPeerHasOurs(Fingerprint fingerprint) {
    theirsListed = Optional.empty(); // these heads are present locally
    recordPeerHeads(fingerprint);
  }

  /** Records the local block count at the moment when this side sends or compares its state. */
  void recordInitialState(DocumentView view) {
    initialBlocks = view.blockCount();
    received = 0;
    hasOutsideBlocks = false;
  }

  /** Records that blocks were added that were not in the packs of the exchange. */
  void recordOutsideBlocks() {
    hasOutsideBlocks = true;
  }

  /**
   * Records that signed descendants were sent that are outside the local document but may become
   * part of the peer's document.
   */
  void recordSignedDescendantsSent() {
    hasSentSignedDescendants = true;
  }

  /** Records that blocks arrived in the packs of the exchange. */
  void recordReceived(int blocks) {
    received += blocks;
  }

  /**
   * Returns true if the local document is exactly the union of both initial states. This is the
   * case if all new blocks arrived in packs and the block count shows that all were added.
   */
  boolean isUnion(DocumentView view) {
    return !hasOutsideBlocks
        && !hasSentSignedDescendants
        && view.blockCount() == initialBlocks + received;
  }

  /**
   * Records the peer's DONE. The message contains the peer's heads, or refers to heads that this
   * side announced, or refers to the union of both initial states.
   */
  public void recordDone(Message.Done done) {
    Optional<Fingerprint> ours = Optional.ofNullable(announced.get(done.blocks()));
    if (done.heads().isPresent()) {
      recordPeerHeads(done.heads().get());
    } else if (ours.isPresent()) {
      recordPeerHasOurs(ours.get());
    } else {
      theirUnion = done.blocks();
    }
  }

  /** Adopts the local heads as the peer's heads if both sides have exactly the union. */
  public void resolveUnion(Frontier mine, DocumentView view) {
    if (theirUnion == view.blockCount() && isUnion(view)) {
      recordPeerHasOurs(Fingerprint.of(mine));
    }
  }

  /**
   * Records that the peer now has the local heads. Returns the hash of the peer's previous state,
   * or empty if the peer has not announced a different state.
   */
  public Optional<Digest> updatePeerState(Frontier mine) {
    Fingerprint now = Fingerprint.of(mine);
    Optional<Digest> before =
        theirsBefore
            .filter(fingerprint -> !fingerprint.equals(now))
            .filter(fingerprint -> fingerprint.count() > 0)
            .map(Fingerprint::hash);
    theirsBefore = Optional.of(now);
    return before;
  }

  /**
   * Records that the peer has heads that this side announced. Does nothing if there were several
   * announcements, because the heads are then ambiguous.
   */
  void recordPeerHasOurs() {
    if (announced.size() == 1) {
      announced.values().forEach(this::recordPeerHasOurs);
    }
  }

  /** Returns true if the peer has announced exactly these heads. */
  boolean matchesPeer(Heads heads) {
    return theirs.equals(Optional.of(Fingerprint.of(heads)));
  }

  public boolean matchesPeer(Frontier frontier) {
    return !frontier.isEmpty() && theirs.equals(Optional.of(Fingerprint.of(frontier)));
  }

  /** Discards the lists of heads. Their hashes are retained for a late DONE. */
  public void discardLists() {
    theirsListed = Optional.empty();
    offered = Optional.empty();
  }
}
