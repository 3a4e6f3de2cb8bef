package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.internal.session.LatestMap;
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
  private record Name(long count, Digest hash) {
    static Name of(Heads heads) {
      return new Name(heads.count(), heads.state());
    }

    static Name of(Frontier frontier) {
      return new Name(frontier.heads().size(), frontier.stateDigest());
    }
  }

  /** The heads that the peer announced last. */
  private Optional<Name> theirs = Optional.empty();

  /** The peer's last heads as a list, unless they are heads that this side announced. */
  private Optional<Heads> theirsListed = Optional.empty();

  /** The heads that the peer announced in DOC_OPEN or DOC_DELTA, whose blocks it must supply. */
  private Optional<Heads> promised = Optional.empty();

  /** The heads that the peer announced first, or that it was last found to have changed to. */
  private Optional<Name> theirsBefore = Optional.empty();

  /** The number of local blocks at the start of the exchange, and the number received since. */
  private long begun;

  private long received;

  /** True once blocks have been added that were not in the packs of the exchange. */
  private boolean isMixed;

  private boolean hasSentVouchers;

  /** The block count at which the peer reported having exactly the union of both sides, or -1. */
  private long theirUnion = -1;

  /**
   * The heads that this side announced, keyed by the block count at the time. The count
   * distinguishes announcements that cross the peer's answer in transit.
   */
  private final Map<Long, Name> announced = new LatestMap<>(ANNOUNCED_MAX);

  /** Returns the heads that the peer announced last, or an empty list if they were not listed. */
  List<Cid> theirListed() {
    return theirsListed.map(Heads::listed).orElse(List.of());
  }

  /** Returns the heads that the peer must supply, or an empty list if they were not listed. */
  List<Cid> promised() {
    return promised.map(Heads::listed).orElse(List.of());
  }

  /** Returns the heads that the peer must supply, whether or not they were listed. */
  Optional<Heads> promise() {
    return promised;
  }

  /** Records that this side announces its heads, and returns them. */
  Heads announce(DocumentView view) {
    return announce(view.heads(), view.blockCount());
  }

  /** Records and returns the announced heads of a document that may be absent locally. */
  Heads announce(Frontier frontier, long blocks) {
    Heads mine = Heads.of(frontier);
    announced.put(blocks, Name.of(mine));
    return mine;
  }

  /** Records heads for which the peer has offered to send all ancestors. */
  void heardPromised(Heads heads) {
    promised = Optional.of(heads);
    heard(heads);
  }

  void heard(Heads heads) {
    theirsListed = Optional.of(heads);
    heard(Name.of(heads));
  }

  private void heard(Name name) {
    theirs = Optional.of(name);
    theirUnion = -1;
    if (theirsBefore.isEmpty()) {
      theirsBefore = theirs;
    }
  }

  private void heardOurs(Name name) {
    theirsListed = Optional.empty(); // these heads are present locally
    heard(name);
  }

  /** Records the local block count at the moment when this side sends or compares its state. */
  void beginsWith(DocumentView view) {
    begun = view.blockCount();
    received = 0;
    isMixed = false;
  }

  /** Records that blocks were added that were not in the packs of the exchange. */
  void receivedElsewhere() {
    isMixed = true;
  }

  /**
   * Records that signed descendants were sent that are outside the local document but may become
   * part of the peer's document.
   */
  void sentVouchers() {
    hasSentVouchers = true;
  }

  /** Records that blocks arrived in the packs of the exchange. */
  void received(int blocks) {
    received += blocks;
  }

  /**
   * Returns true if the local document is exactly the union of both initial states. This is the
   * case if all new blocks arrived in packs and the block count shows that all were added.
   */
  boolean isUnion(DocumentView view) {
    return !isMixed && !hasSentVouchers && view.blockCount() == begun + received;
  }

  /**
   * Records the peer's DONE. The message contains the peer's heads, or refers to heads that this
   * side announced, or refers to the union of both initial states.
   */
  public void heardIn(Message.Done done) {
    Optional<Name> ours = Optional.ofNullable(announced.get(done.blocks()));
    if (done.heads().isPresent()) {
      heard(done.heads().get());
    } else if (ours.isPresent()) {
      heardOurs(ours.get());
    } else {
      theirUnion = done.blocks();
    }
  }

  /** Adopts the local heads as the peer's heads if both sides have exactly the union. */
  public void settleUnion(Frontier mine, DocumentView view) {
    if (theirUnion == view.blockCount() && isUnion(view)) {
      heardOurs(Name.of(mine));
    }
  }

  /**
   * Records that the peer now has the local heads. Returns the hash of the peer's previous state,
   * or empty if the peer has not announced a different state.
   */
  public Optional<Digest> movedTo(Frontier mine) {
    Name now = Name.of(mine);
    Optional<Digest> before =
        theirsBefore
            .filter(name -> !name.equals(now))
            .filter(name -> name.count() > 0)
            .map(Name::hash);
    theirsBefore = Optional.of(now);
    return before;
  }

  /**
   * Records that the peer has heads that this side announced. Does nothing if there were several
   * announcements, because the heads are then ambiguous.
   */
  void heardOurs() {
    if (announced.size() == 1) {
      announced.values().forEach(this::heardOurs);
    }
  }

  /** Returns true if the peer has announced exactly these heads. */
  boolean areTheirs(Heads heads) {
    return theirs.equals(Optional.of(Name.of(heads)));
  }

  public boolean areTheirs(Frontier frontier) {
    return !frontier.isEmpty() && theirs.equals(Optional.of(Name.of(frontier)));
  }

  /** Discards the lists of heads. Their hashes are retained for a late DONE. */
  public void forgetLists() {
    theirsListed = Optional.empty();
    promised = Optional.empty();
  }
}
