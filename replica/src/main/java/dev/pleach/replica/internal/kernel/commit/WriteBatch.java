package dev.pleach.replica.internal.kernel.commit;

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
import dev.pleach.replica.internal.kernel.access.RightsSnapshot;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.store.BlockKey;
import dev.pleach.replica.internal.kernel.store.BlockReader;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.CorruptionTracker;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PackAppend;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.ScopeAuthors;
import dev.pleach.replica.internal.kernel.store.SignatureChainFinder;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Collects blocks, index rows and state records for one atomic write to the store. The lookups of
 * this class see the collected blocks immediately, in addition to the stored blocks. Must be used
 * only on the engine thread.
 */
public final class WriteBatch {
  /** The changes that this write batch makes to one document. */
  public static final class DocumentWrite {
    private final DocumentName name;
    private final Frontier headsBefore;
    private final TreeSet<Cid> heads;
    private final boolean isNew;

    /** The rights that readers still see, if a change of write access awaits the reevaluation. */
    Optional<RightsSnapshot> formerRights = Optional.empty();

    private final List<SignedBlock> added = new ArrayList<>(1);
    private final List<Block> blocks = new ArrayList<>(1);
    private final List<Block> readable = new ArrayList<>(1);
    private final List<Cid> formerSignatureBlocks = new ArrayList<>();
    private final Set<AuthorId> authors = new HashSet<>(2);
    private final Set<Cid> addedTips = new HashSet<>(2);
    private final Set<Cid> continuedTips = new HashSet<>(2);
    private Optional<DocumentSnapshot> stateBefore = Optional.empty();
    private boolean isStateBeforeDropped;
    private Optional<DocumentSnapshot> storedState = Optional.empty();
    private Optional<DocumentSnapshot> stateAfter = Optional.empty();
    private Optional<PackAppend> packed = Optional.empty();
    private Optional<IndexMaintainer.PreparedRows> preparedRows = Optional.empty();
    private final long lastChange;
    private long blockCount;
    private long ordinal;
    private boolean notifiesSubscribers = true;

    private DocumentWrite(
        DocumentName name, Frontier headsBefore, Optional<DocumentRows.Entry> entry) {
      this.name = name;
      this.headsBefore = headsBefore;
      this.heads = new TreeSet<>(headsBefore.heads());
      this.isNew = entry.isEmpty();
      this.blockCount = entry.map(DocumentRows.Entry::blockCount).orElse(0L);
      this.ordinal = entry.map(DocumentRows.Entry::ordinal).orElse(0L);
      this.lastChange = entry.map(DocumentRows.Entry::lastChange).orElse(0L);
    }

    DocumentName name() {
      return name;
    }

    /** Records the view rows of the document. No block may be added afterwards. */
    void preparedRows(IndexMaintainer.PreparedRows rows) {
      preparedRows = Optional.of(rows);
    }

    /** Removes the recorded view rows, and returns the rows if they are still valid. */
    Optional<List<IndexRow>> takePreparedRows() {
      Optional<List<IndexRow>> rows = preparedRows.flatMap(IndexMaintainer.PreparedRows::ifValid);
      preparedRows = Optional.empty();
      return rows;
    }

    /** Records the state that subscribers last received. */
    void stateBefore(DocumentSnapshot before) {
      stateBefore = Optional.of(before);
    }

    /** Frees the earlier state, which must then be merged again for the subscribers. */
    void dropStateBefore() {
      stateBefore = Optional.empty();
      isStateBeforeDropped = true;
    }

    boolean isStateBeforeDropped() {
      return notifiesSubscribers && isStateBeforeDropped;
    }

    /**
     * Returns the state that subscribers last received, or empty if no subscriber is to be
     * notified.
     */
    Optional<DocumentSnapshot> stateBefore() {
      return notifiesSubscribers ? stateBefore : Optional.empty();
    }

    /** Returns the state without this write batch, if a bulk request has retained that state. */
    Optional<DocumentSnapshot> storedState() {
      return storedState;
    }

    /**
     * Records the state of the document after the blocks added so far, so that the document need
     * not stay cached.
     */
    void stateAfter(DocumentSnapshot after) {
      stateAfter = Optional.of(after);
    }

    /**
     * Returns the recorded state of the document, or empty if blocks were added after it was
     * recorded.
     */
    Optional<DocumentSnapshot> stateAfter() {
      return stateAfter;
    }

    /**
     * Prevents the notification of subscribers, because they were notified, or because the {@link
     * TransactionGate} publishes the blocks.
     */
    void skipNotification() {
      notifiesSubscribers = false;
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
    Frontier headsBefore() {
      return headsBefore;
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

    /**
     * Returns the added blocks, as decrypted views where the plaintext is known. A reader still
     * passes each block to a {@code BlockOpener}, which returns a view unchanged.
     */
    List<Block> readableBlocks() {
      return Collections.unmodifiableList(readable);
    }

    /** Decrypts the added blocks once for all readers of this commit. */
    void decrypt(ScopeAccess access) {
      for (int i = 0; i < readable.size(); i++) {
        readable.set(i, Plaintexts.retain(access.decrypt(readable.get(i))));
      }
    }

    boolean isNew() {
      return isNew;
    }
  }

  private record Chain(DocumentId document, AuthorId author) {}

  private final Store store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signatureBlocks;
  private final CorruptionTracker corruption;
  private final BlockReader stored;

  /** The blocks to write, including the blocks that are stored only to authenticate others. */
  private final Map<BlockKey, SignedBlock> blocks = new LinkedHashMap<>();

  private final Map<DocumentId, DocumentWrite> documentWrites = new LinkedHashMap<>();
  private final Map<DocumentId, Optional<DocumentRows.Entry>> entries = new HashMap<>();
  private final Map<Chain, Long> seqBounds = new HashMap<>();
  private final Set<BlockKey> addedSignatureBlocks = new HashSet<>();
  private final NewForks forks = new NewForks();
  private SignatureChainFinder bufferedSignatures = new SignatureChainFinder(_ -> Stream.empty());

  /**
   * The blocks whose lookup in the store failed because of corruption, so that their presence is
   * unknown.
   */
  private final Set<BlockKey> failedLookups = new HashSet<>();

  private final List<IndexRow> indexRows = new ArrayList<>();
  private final List<StateRecord> states = new ArrayList<>();

  public WriteBatch(Store store, DocumentRows rows, StoredSignatureBlocks signatureBlocks) {
    this(store, rows, signatureBlocks, new CorruptionTracker(store, rows));
  }

  WriteBatch(
      Store store,
      DocumentRows rows,
      StoredSignatureBlocks signatureBlocks,
      CorruptionTracker corruption) {
    this.corruption = corruption;
    this.store = store;
    this.rows = rows;
    this.signatureBlocks = signatureBlocks;
    this.stored = new BlockReader(store, rows, signatureBlocks, corruption);
  }

  public boolean isEmpty() {
    return blocks.isEmpty() && states.isEmpty();
  }

  public int blockCount() {
    return blocks.size();
  }

  public Map<DocumentId, DocumentWrite> documentWrites() {
    return documentWrites;
  }

  /** Returns true if a block is in this write batch, or is stored and readable. */
  public boolean contains(DocumentId document, Cid cid) {
    BlockKey key = new BlockKey(document, cid);
    return blocks.containsKey(key)
        || (entry(document).isPresent()
            && stored.contains(document, cid, _ -> failedLookups.add(key)));
  }

  /**
   * Returns the same as {@link #contains(DocumentId, Cid)}, usually without a lookup for a new
   * block.
   */
  public boolean contains(DocumentId document, Block block) {
    return mayBeStored(document, block)
        ? contains(document, block.cid())
        : blocks.containsKey(new BlockKey(document, block.cid()));
  }

  /** Returns false if a block was certainly not part of a document before this write batch. */
  public boolean mayBeStored(DocumentId document, Block block) {
    return entry(document).isPresent()
        && (block.isStub()
            || block.seq()
                <= seqBounds.computeIfAbsent(
                    new Chain(document, block.author()),
                    chain -> rows.seqBound(chain.document(), chain.author())));
  }

  /** Returns the stored record of a document, as it was before this write batch. */
  public Optional<DocumentRows.Entry> entry(DocumentId document) {
    return entries.computeIfAbsent(document, rows::entry);
  }

  /** Returns true if a block is treated as missing because its stored copy is unreadable. */
  public boolean isUnreadable(Block block) {
    boolean isFound =
        failedLookups.contains(BlockKey.of(block))
            && rows.blocksAt(block.document(), block.author(), block.seq()).contains(block.cid());
    if (isFound) {
      corruption.reportSuspect(
          block.document(), new CorruptDataException("block " + block.cid() + " is corrupt"));
    }
    return isFound || corruption.isUnreadable(block.document(), block.cid());
  }

  /** Returns true if a block is stored but unreadable. Such a block was validated earlier. */
  private boolean isCorrupt(DocumentId document, Cid cid) {
    return corruption.isUnreadable(document, cid)
        || failedLookups.contains(new BlockKey(document, cid));
  }

  public Optional<Block> block(DocumentId document, Cid cid) {
    return signed(document, cid).map(SignedBlock::block);
  }

  /** Returns a block with its signature, from this write batch or from the store. */
  private Optional<SignedBlock> signed(DocumentId document, Cid cid) {
    SignedBlock added = blocks.get(new BlockKey(document, cid));
    return added != null ? Optional.of(added) : stored.get(document, cid);
  }

  /** Returns a signature block. Signature blocks have their own records and are never packed. */
  private Optional<SignedBlock> findSignatureBlock(DocumentId document, Cid cid) {
    SignedBlock added = blocks.get(new BlockKey(document, cid));
    return added != null ? Optional.of(added) : rows.unpacked().get(document, cid);
  }

  /**
   * Adds a validated and authenticated block. All blocks that it links to must be stored or added.
   *
   * @throws IllegalStateException if a linked block is missing, because a block must never be
   *     written without its ancestors
   */
  public void add(DocumentName name, SignedBlock signed) {
    add(name, signed, signed.block());
  }

  /** Adds a block together with its decrypted view. */
  void add(DocumentName name, SignedBlock signed, Block readable) {
    Block block = signed.block();
    DocumentWrite write =
        documentWrites.computeIfAbsent(block.document(), id -> newDocumentWrite(id, name));
    for (Cid link : block.links()) {
      if (!write.heads.contains(link)
          && !contains(block.document(), link)
          && !isCorrupt(block.document(), link)) {
        throw new IllegalStateException(block + " depends on " + link + ", which is missing");
      }
    }
    if (blocks.putIfAbsent(BlockKey.of(block), signed) != null) {
      throw new IllegalStateException("added twice: " + block.cid());
    }
    block.links().forEach(write.heads::remove);
    write.heads.add(block.cid());
    write.added.add(signed);
    write.blocks.add(block);
    write.readable.add(readable);
    write.stateAfter = Optional.empty();
    recordIfFork(write, block);
    write.addedTips.add(block.cid());
    write.blockCount++;
    write.ordinal++;
    block.back().filter(write.continuedTips::contains).ifPresent(back -> deleteTip(block, back));
    indexRows.addAll(PurgeIndex.rowsFor(name, block));
    if (signatureBlocks.mayContain(block.document(), block.cid())
        && indexRows.addAll(rows.deleteSignatureBlock(block))) {
      write.formerSignatureBlocks.add(block.cid());
    }
  }

  /**
   * Deletes the tip row of a block's {@code back}. No read is needed, because the {@code back} of a
   * valid block has the same author and the previous sequence number.
   */
  private void deleteTip(Block block, Cid back) {
    Tip tip = new Tip(block.author(), block.seq() - 1, back);
    indexRows.add(DocumentRows.deleteTip(block.document(), tip));
  }

  private void recordIfFork(DocumentWrite write, Block block) {

    if (isFork(write, block) && !rows.isForked(block.document(), block.author())) {
      rows.onForkAdded();
      forks.add(block);
    }
    forks.onBlock(block, this);
  }

  /**
   * Returns true if a block forks its author's chain. Without a fork, a block either continues a
   * tip or starts the chain of an author who has no tip.
   */
  private boolean isFork(DocumentWrite write, Block block) {
    boolean isFirstInBatch = write.authors.add(block.author());
    if (block.back().isEmpty()) {
      return !isFirstInBatch || (!write.isNew && rows.hasTip(block.document(), block.author()));
    }
    Cid back = block.back().get();
    if (write.addedTips.remove(back)) {
      return false;
    }
    boolean isTip =
        rows.isTip(block.document(), new Tip(block.author(), block.seq() - 1, back))
            && !write.continuedTips.contains(back);
    write.continuedTips.add(back);
    return !isTip;
  }

  private DocumentWrite newDocumentWrite(DocumentId document, DocumentName name) {
    Optional<DocumentRows.Entry> entry = entry(document);
    return new DocumentWrite(
        name, entry.isEmpty() ? Frontier.EMPTY : store.heads().heads(document), entry);
  }

  /** Records the states of a document that is not cached, after its blocks were added. */
  void retainStates(DocumentId document, DocumentCache.DraftStates states) {
    DocumentWrite write = Objects.requireNonNull(documentWrites.get(document));
    write.storedState = Optional.of(states.before());
    write.stateAfter(states.after());
  }

  /** Returns the forks that this write batch has detected. */
  Set<Conviction> forks() {
    return forks.toReport();
  }

  // ---- signature blocks

  /** Adds a source of signature blocks, in addition to the stored ones. */
  public void addSignatureSource(SignatureChainFinder source) {
    bufferedSignatures = bufferedSignatures.and(source);
  }

  /** Returns the blocks that this batch writes only to authenticate other blocks. */
  public Set<BlockKey> addedSignatureBlocks() {
    return addedSignatureBlocks;
  }

  /**
   * Returns true if a block was rejected for its structure or ancestry, but is or was already
   * stored as a signature block. A peer that forwards such a block, which its author has signed, is
   * not at fault.
   */
  public boolean storesAsSignatureBlock(DocumentId document, Rejection rejection) {
    if (rejection instanceof Rejection.BrokenStructure broken) {
      return storesAsSignatureBlock(document, broken.cid());
    }
    return rejection instanceof Rejection.RejectedAncestor inherited
        && storesAsSignatureBlock(document, inherited.cid());
  }

  private boolean storesAsSignatureBlock(DocumentId document, Cid cid) {
    return addedSignatureBlocks.contains(new BlockKey(document, cid))
        || signatureBlocks.contains(document, cid);
  }

  /**
   * Returns this write batch without the blocks that no available signature authenticates, and
   * without their descendants. The authenticating blocks were evicted while these blocks were
   * buffered. The omitted blocks will be received again.
   */
  public WriteBatch withoutUnauthenticated() {
    Map<BlockKey, SignedBlock> unauthenticated = findUnauthenticated();
    if (unauthenticated.isEmpty()) {
      return this;
    }
    WriteBatch rest = new WriteBatch(store, rows, signatureBlocks, corruption);
    rest.addSignatureSource(
        bufferedSignatures.and(SignatureChainFinder.among(unauthenticated.values())));
    for (DocumentWrite write : documentWrites.values()) {
      write.added.stream()
          .filter(signed -> !unauthenticated.containsKey(BlockKey.of(signed.block())))
          .forEach(signed -> rest.add(write.name, signed));
    }
    return rest;
  }

  private Map<BlockKey, SignedBlock> findUnauthenticated() {
    SignatureChainFinder otherSignatures =
        bufferedSignatures.and(signatureBlocks.finder(this::findSignatureBlock));
    Map<BlockKey, SignedBlock> unauthenticated = new HashMap<>();
    for (DocumentWrite write : documentWrites.values()) {
      Set<Cid> authenticated = new HashSet<>();
      for (int i = write.added.size() - 1; i >= 0; i--) {
        SignedBlock signed = write.added.get(i);
        Block block = signed.block();
        boolean isAuthenticated =
            signed.signature().isPresent()
                || authenticated.contains(block.cid())
                || !bufferedSignatures.findChain(block).isEmpty() // Needs no query.
                || !otherSignatures.findChain(block).isEmpty();
        if (isAuthenticated) {
          block.back().ifPresent(authenticated::add);
        } else {
          unauthenticated.put(BlockKey.of(block), signed);
        }
      }
      for (SignedBlock signed : write.added) {
        Block block = signed.block();
        if (block.links().stream()
            .anyMatch(link -> unauthenticated.containsKey(new BlockKey(block.document(), link)))) {
          unauthenticated.put(BlockKey.of(block), signed);
        }
      }
    }
    return unauthenticated;
  }

  /**
   * Adds the signature blocks that are needed to authenticate blocks of this batch and are not part
   * of their documents. Without them, peers would reject those blocks when they are forwarded. Must
   * be called before {@code toBatch}.
   */
  public void addSignatureBlocks() {
    SignatureChainFinder storedSignatures = signatureBlocks.finder(this::findSignatureBlock);
    for (DocumentWrite write : documentWrites.values()) {
      for (SignedBlock end : unsignedEnds(write)) {
        if (storedSignatures.findChain(end.block()).isEmpty()) {
          bufferedSignatures.findChain(end.block()).forEach(this::addSignatureBlock);
        }
      }
    }
  }

  private void addSignatureBlock(SignedBlock signatureBlock) {
    Block block = signatureBlock.block();
    if (!signatureBlocks.contains(block.document(), block.cid())
        && !contains(block.document(), block)) {
      blocks.put(BlockKey.of(block), signatureBlock);
      addedSignatureBlocks.add(BlockKey.of(block));
      signatureBlocks.beforeWrite(BlockKey.of(block));
      indexRows.addAll(DocumentRows.putSignatureBlock(block));
    }
  }

  /** Returns the unsigned blocks that have no successor in their author's chain. */
  private static List<SignedBlock> unsignedEnds(DocumentWrite write) {
    if (write.added.size() == 1) {
      return write.added.get(0).signature().isPresent() ? List.of() : write.added;
    }
    Set<Cid> backs = new HashSet<>();
    write.added.forEach(signed -> signed.block().back().ifPresent(backs::add));
    return write.added.stream()
        .filter(signed -> signed.signature().isEmpty() && !backs.contains(signed.block().cid()))
        .toList();
  }

  // ---- writing

  /** Adds a state record to the batch. */
  void put(StateRecord record) {
    states.add(record);
  }

  /**
   * Encodes long runs of added blocks as packs. The caller must call {@link #onWritten} or {@link
   * #onWriteFailed} after the commit.
   */
  void packLongRuns(LocalStore local) {
    documentWrites.forEach(
        (id, write) -> write.packed = PackAppend.of(local, id, write.added, write.ordinal));
  }

  /** Updates the caches of the store after the batch has become durable. */
  void onWritten() {
    documentWrites.forEach(
        (id, write) -> {
          write.packed.ifPresent(PackAppend::onWritten);
          write.formerSignatureBlocks.forEach(
              cid -> signatureBlocks.onAddedToDocument(new BlockKey(id, cid)));
        });
  }

  void onWriteFailed() {
    documentWrites.values().forEach(write -> write.packed.ifPresent(PackAppend::onFailed));
  }

  public Batch toBatch() {
    return toBatch(List.of(this), CommitSequence.read(store.indexes()).next());
  }

  /** Returns the writes of several batches for the commit with the given sequence number. */
  static Batch toBatch(List<WriteBatch> writeBatches, CommitSequence sequence) {
    List<Batch> parts = new ArrayList<>();
    writeBatches.forEach(writeBatch -> parts.add(writeBatch.toBatch(sequence)));
    if (writeBatches.stream().anyMatch(writeBatch -> !writeBatch.documentWrites.isEmpty())) {
      parts.add(new Batch(List.of(), List.of(), List.of(sequence.row()), List.of()));
    }
    return Batch.of(parts);
  }

  private Batch toBatch(CommitSequence sequence) {
    List<Batch> parts = new ArrayList<>();
    List<HeadMove> moves = new ArrayList<>();
    List<IndexRow> all = new ArrayList<>(indexRows);
    forks.addRowsTo(all);
    documentWrites.forEach(
        (id, write) -> {
          moves.add(new HeadMove(id, write.headsBefore(), write.heads()));
          addPositionRows(write, all);
          write.packed.ifPresent(append -> parts.add(append.toBatch(write.formerSignatureBlocks)));
          DocumentRows.Entry entry =
              new DocumentRows.Entry(write.name, write.blockCount, write.ordinal, write.lastChange);
          all.addAll(ChangeLog.recordChange(id, entry, sequence.current()));
          if (write.isNew) {
            all.add(DocumentRows.putScopeDocument(write.name.scope(), id));
          }
        });
    parts.add(rows.unpacked().put(parts.isEmpty() ? blocks.values() : unpackedBlocks()));
    parts.add(new Batch(List.of(), moves, all, states));
    return Batch.of(parts);
  }

  private List<SignedBlock> unpackedBlocks() {
    return blocks.values().stream()
        .filter(
            signed ->
                addedSignatureBlocks.contains(BlockKey.of(signed.block()))
                    || Objects.requireNonNull(documentWrites.get(signed.block().document()))
                        .packed
                        .isEmpty())
        .toList();
  }

  private static void addPositionRows(DocumentWrite write, List<IndexRow> target) {
    long ordinal = write.ordinal - write.blocks.size();
    for (Block block : write.blocks) {
      ordinal++;
      if (write.packed.isEmpty()) {
        target.add(DocumentRows.putSeq(block, ordinal));
      }
      if (write.addedTips.contains(block.cid())) {
        target.add(DocumentRows.putTip(block.document(), block.tip(), ordinal));
        ScopeAuthors.rowFor(write.name.scope(), block).ifPresent(target::add);
      }
    }
  }
}
