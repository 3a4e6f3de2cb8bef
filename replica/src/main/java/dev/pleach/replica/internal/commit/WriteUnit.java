package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Conviction;
import dev.pleach.replica.internal.store.BlockReader;
import dev.pleach.replica.internal.store.Damage;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.KeptVouchers;
import dev.pleach.replica.internal.store.MovedDocuments;
import dev.pleach.replica.internal.store.StoreTime;
import dev.pleach.replica.internal.store.Vouchers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Collects blocks, index rows and state records for one atomic write to the store. The lookups of
 * this class see the collected blocks immediately, in addition to the stored blocks. Must be used
 * only on the engine thread.
 */
public final class WriteUnit {
  /** The changes that this write batch makes to one document. */
  public static final class Draft {
    private final DocumentName name;
    private final Frontier expected;
    private final TreeSet<Cid> heads;
    private final boolean isNew;
    private final List<SignedBlock> added = new ArrayList<>();
    private final List<Block> blocks = new ArrayList<>();
    private final Set<AuthorId> authors = new HashSet<>();
    private final Set<Cid> freshTips = new HashSet<>();
    private final Set<Cid> passedTips = new HashSet<>();
    private Optional<DocumentSnapshot> shown = Optional.empty();
    private Optional<DocumentSnapshot> state = Optional.empty();
    private final long moved;
    private long blockCount;
    private long ord;
    private boolean isTold = true;

    private Draft(DocumentName name, Frontier expected, Optional<DocumentRows.Entry> entry) {
      this.name = name;
      this.expected = expected;
      this.heads = new TreeSet<>(expected.heads());
      this.isNew = entry.isEmpty();
      this.blockCount = entry.map(DocumentRows.Entry::blockCount).orElse(0L);
      this.ord = entry.map(DocumentRows.Entry::ord).orElse(0L);
      this.moved = entry.map(DocumentRows.Entry::moved).orElse(0L);
    }

    DocumentName name() {
      return name;
    }

    /** Records the state that subscribers last received. */
    void shown(DocumentSnapshot before) {
      shown = Optional.of(before);
    }

    /**
     * Returns the state that subscribers last received, or empty if no subscriber is to be
     * notified.
     */
    Optional<DocumentSnapshot> shown() {
      return isTold ? shown : Optional.empty();
    }

    /**
     * Records the state of a new document after the blocks added so far, so that the document need
     * not stay cached.
     */
    void state(DocumentSnapshot after) {
      state = Optional.of(after);
    }

    /**
     * Returns the recorded state of a new document, or empty if blocks were added after it was
     * recorded.
     */
    Optional<DocumentSnapshot> state() {
      return state;
    }

    /** Defers the notification of subscribers until the {@link Holds} releases the document. */
    void tellNobody() {
      isTold = false;
    }

    /**
     * Returns the highest sequence number among an author's added blocks, or 0 if there is none.
     */
    long seq(AuthorId author) {
      long seq = 0;
      for (SignedBlock signed : added) {
        seq = signed.block().author().equals(author) ? Math.max(seq, signed.block().seq()) : seq;
      }
      return seq;
    }

    /** Returns the heads before this write batch. */
    Frontier before() {
      return expected;
    }

    /** Returns the heads after the blocks added so far. */
    Frontier heads() {
      return Frontier.of(heads);
    }

    /** Returns the added blocks in causal order. */
    public List<SignedBlock> added() {
      return added;
    }

    /** Returns the added blocks in causal order, without their signatures. */
    public List<Block> blocks() {
      return Collections.unmodifiableList(blocks);
    }

    boolean isNew() {
      return isNew;
    }
  }

  private final Store store;
  private final DocumentRows rows;
  private final KeptVouchers vouchers;
  private final Damage damage;
  private final BlockReader stored;

  /** The blocks to write, including the blocks that are stored only to authenticate others. */
  private final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>();

  private final Map<DocumentId, Draft> drafts = new LinkedHashMap<>();
  private final Map<DocumentId, Optional<DocumentRows.Entry>> entries = new HashMap<>();
  private final Set<Cid> keptVouchers = new HashSet<>();
  private final Set<Conviction> forks = new LinkedHashSet<>();
  private Vouchers atHand = new Vouchers(block -> Stream.empty());

  /**
   * The blocks whose lookup in the store failed because of corruption, so that their presence is
   * unknown.
   */
  private final Set<Cid> unsure = new HashSet<>();

  private final List<IndexRow> indexRows = new ArrayList<>();
  private final List<StateRecord> states = new ArrayList<>();

  public WriteUnit(Store store, DocumentRows rows, KeptVouchers vouchers) {
    this(store, rows, vouchers, new Damage(store, rows));
  }

  WriteUnit(Store store, DocumentRows rows, KeptVouchers vouchers, Damage damage) {
    this.damage = damage;
    this.store = store;
    this.rows = rows;
    this.vouchers = vouchers;
    this.stored = new BlockReader(store, rows, vouchers, damage);
  }

  public boolean isEmpty() {
    return blocks.isEmpty() && states.isEmpty();
  }

  public int blockCount() {
    return blocks.size();
  }

  public Map<DocumentId, Draft> drafts() {
    return drafts;
  }

  /** Returns true if a block is in this write batch, or is stored and readable. */
  public boolean contains(DocumentId document, Cid cid) {
    return blocks.containsKey(cid)
        || (entry(document).isPresent() && stored.contains(document, cid, unsure::add));
  }

  /** Returns the stored record of a document, as it was before this write batch. */
  public Optional<DocumentRows.Entry> entry(DocumentId document) {
    return entries.computeIfAbsent(document, rows::entry);
  }

  /** Returns true if a block is treated as missing because its stored copy is unreadable. */
  public boolean isUnreadable(Block block) {
    boolean isFound =
        unsure.contains(block.cid())
            && rows.at(block.document(), block.author(), block.seq()).contains(block.cid());
    if (isFound) {
      damage.suspect(
          block.document(), new CorruptDataException("block " + block.cid() + " is corrupt"));
    }
    return isFound || damage.isUnreadable(block.cid());
  }

  /** Returns true if a block is stored but unreadable. Such a block was validated earlier. */
  private boolean isDamaged(Cid cid) {
    return damage.isUnreadable(cid) || unsure.contains(cid);
  }

  public Optional<Block> block(DocumentId document, Cid cid) {
    return signed(document, cid).map(SignedBlock::block);
  }

  /** Returns a block with its signature, from this write batch or from the store. */
  private Optional<SignedBlock> signed(DocumentId document, Cid cid) {
    SignedBlock own = blocks.get(cid);
    return own != null ? Optional.of(own) : stored.get(document, cid);
  }

  /** Returns a signature block. Signature blocks have their own records and are never packed. */
  private Optional<SignedBlock> voucher(Cid cid) {
    SignedBlock own = blocks.get(cid);
    return own != null ? Optional.of(own) : store.blocks().get(cid);
  }

  /**
   * Adds a validated and authenticated block. All blocks that it links to must be stored or added.
   *
   * @throws IllegalStateException if a linked block is missing, because a block must never be
   *     written without its ancestors
   */
  public void add(DocumentName name, SignedBlock signed) {
    Block block = signed.block();
    Draft draft = drafts.computeIfAbsent(block.document(), id -> open(id, name));
    for (Cid link : block.links()) {
      if (!draft.heads.contains(link) && !contains(block.document(), link) && !isDamaged(link)) {
        throw new IllegalStateException(block + " depends on " + link + ", which is missing");
      }
    }
    if (blocks.putIfAbsent(block.cid(), signed) != null) {
      throw new IllegalStateException("added twice: " + block.cid());
    }
    block.links().forEach(draft.heads::remove);
    draft.heads.add(block.cid());
    draft.added.add(signed);
    draft.blocks.add(block);
    draft.state = Optional.empty();
    noteFork(draft, block);
    draft.freshTips.add(block.cid());
    draft.blockCount++;
    draft.ord++;
    indexRows.add(DocumentRows.putSeq(block, draft.ord));
    block.back().ifPresent(back -> dropTip(block, back));
    indexRows.add(DocumentRows.putTip(block.document(), block.tip(), draft.ord));
    if (vouchers.contains(block.cid())) {
      indexRows.addAll(DocumentRows.deleteVoucher(block));
    }
  }

  /**
   * Deletes the tip row of a block's {@code back}. No read is needed, because the {@code back} of a
   * valid block has the same author and the previous sequence number.
   */
  private void dropTip(Block block, Cid back) {
    Tip tip = new Tip(block.author(), block.seq() - 1, back);
    indexRows.add(DocumentRows.deleteTip(block.document(), tip));
  }

  private void noteFork(Draft draft, Block block) {
    if (isFork(draft, block) && !rows.isForked(block.document(), block.author())) {
      Conviction fork = new Conviction(block.document(), block.author());
      if (forks.add(fork)) {
        indexRows.add(DocumentRows.putForked(fork));
      }
    }
  }

  /**
   * Returns true if a block forks its author's chain. Without a fork, a block either continues a
   * tip or starts the chain of an author who has no tip.
   */
  private boolean isFork(Draft draft, Block block) {
    boolean isFirstHere = draft.authors.add(block.author());
    if (block.back().isEmpty()) {
      return !isFirstHere || (!draft.isNew && rows.hasTip(block.document(), block.author()));
    }
    Cid back = block.back().get();
    if (draft.freshTips.remove(back)) {
      return false;
    }
    boolean isTip =
        rows.isTip(block.document(), new Tip(block.author(), block.seq() - 1, back))
            && !draft.passedTips.contains(back);
    draft.passedTips.add(back);
    return !isTip;
  }

  private Draft open(DocumentId document, DocumentName name) {
    Optional<DocumentRows.Entry> entry = entry(document);
    return new Draft(name, entry.isEmpty() ? Frontier.EMPTY : store.heads().heads(document), entry);
  }

  /** Returns the forks that this write batch has detected. */
  Set<Conviction> forks() {
    return forks;
  }

  // ---- signature blocks

  /** Adds a source of signature blocks, in addition to the stored ones. */
  public void vouchersFrom(Vouchers more) {
    atHand = atHand.and(more);
  }

  /** Returns the blocks that this batch writes only to authenticate other blocks. */
  public Set<Cid> keptVouchers() {
    return keptVouchers;
  }

  /**
   * Returns true if a block was rejected for its structure or ancestry, but is or was already
   * stored as a signature block. A peer that forwards such a block, which its author has signed, is
   * not at fault.
   */
  public boolean keepsAsVoucher(Rejection rejection) {
    if (rejection instanceof Rejection.BrokenStructure broken) {
      return keepsAsVoucher(broken.cid());
    }
    return rejection instanceof Rejection.RejectedAncestor inherited
        && keepsAsVoucher(inherited.cid());
  }

  private boolean keepsAsVoucher(Cid cid) {
    return keptVouchers.contains(cid) || vouchers.contains(cid);
  }

  /**
   * Returns this write batch without the blocks that no available signature authenticates, and
   * without their descendants. The authenticating blocks were evicted while these blocks were
   * buffered. The omitted blocks will be received again.
   */
  public WriteUnit proven() {
    Map<Cid, SignedBlock> lost = unproven();
    if (lost.isEmpty()) {
      return this;
    }
    WriteUnit rest = new WriteUnit(store, rows, vouchers, damage);
    rest.vouchersFrom(atHand.and(Vouchers.among(lost.values())));
    for (Draft draft : drafts.values()) {
      draft.added.stream()
          .filter(signed -> !lost.containsKey(signed.block().cid()))
          .forEach(signed -> rest.add(draft.name, signed));
    }
    return rest;
  }

  private Map<Cid, SignedBlock> unproven() {
    Vouchers elsewhere = atHand.and(vouchers.search(this::voucher));
    Map<Cid, SignedBlock> lost = new HashMap<>();
    for (Draft draft : drafts.values()) {
      Set<Cid> vouched = new HashSet<>();
      for (int i = draft.added.size() - 1; i >= 0; i--) {
        SignedBlock signed = draft.added.get(i);
        Block block = signed.block();
        boolean isProven =
            signed.signature().isPresent()
                || vouched.contains(block.cid())
                || !elsewhere.of(block).isEmpty();
        if (isProven) {
          block.back().ifPresent(vouched::add);
        } else {
          lost.put(block.cid(), signed);
        }
      }
      for (SignedBlock signed : draft.added) {
        if (signed.block().links().stream().anyMatch(lost::containsKey)) {
          lost.put(signed.block().cid(), signed);
        }
      }
    }
    return lost;
  }

  /**
   * Adds the signature blocks that are needed to authenticate blocks of this batch and are not part
   * of their documents. Without them, peers would reject those blocks when they are forwarded. Must
   * be called before {@code toBatch}.
   */
  public void keepVouchers() {
    Vouchers known = vouchers.search(this::voucher);
    for (Draft draft : drafts.values()) {
      for (SignedBlock end : unsignedEnds(draft)) {
        if (known.of(end.block()).isEmpty()) {
          atHand.of(end.block()).forEach(this::keepVoucher);
        }
      }
    }
  }

  private void keepVoucher(SignedBlock voucher) {
    Block block = voucher.block();
    if (!vouchers.contains(block.cid()) && !contains(block.document(), block.cid())) {
      blocks.put(block.cid(), voucher);
      keptVouchers.add(block.cid());
      vouchers.added();
      indexRows.addAll(DocumentRows.putVoucher(block));
    }
  }

  /** Returns the unsigned blocks that have no successor in their author's chain. */
  private static List<SignedBlock> unsignedEnds(Draft draft) {
    if (draft.added.size() == 1) {
      return draft.added.get(0).signature().isPresent() ? List.of() : draft.added;
    }
    Set<Cid> backs = new HashSet<>();
    draft.added.forEach(signed -> signed.block().back().ifPresent(backs::add));
    return draft.added.stream()
        .filter(signed -> signed.signature().isEmpty() && !backs.contains(signed.block().cid()))
        .toList();
  }

  // ---- writing

  /** Adds a state record to the batch. */
  void put(StateRecord record) {
    states.add(record);
  }

  /** Adds an index row to the batch. */
  void put(IndexRow row) {
    indexRows.add(row);
  }

  public Batch toBatch() {
    return toBatch(StoreTime.read(store.indexes()).next());
  }

  /**
   * Returns the writes of this batch for the commit with the given sequence number. The commit may
   * contain other write batches too.
   */
  Batch toBatch(StoreTime time) {
    List<HeadMove> moves = new ArrayList<>();
    List<IndexRow> all = new ArrayList<>(indexRows);
    drafts.forEach(
        (id, draft) -> {
          moves.add(new HeadMove(id, draft.before(), draft.heads()));
          DocumentRows.Entry entry =
              new DocumentRows.Entry(draft.name, draft.blockCount, draft.ord, draft.moved);
          all.addAll(MovedDocuments.move(id, entry, time.now()));
          if (draft.isNew) {
            all.add(DocumentRows.putScopeMember(draft.name.scope(), id));
          }
        });
    if (!drafts.isEmpty()) {
      all.add(time.row());
    }
    return new Batch(List.copyOf(blocks.values()), moves, all, states);
  }
}
