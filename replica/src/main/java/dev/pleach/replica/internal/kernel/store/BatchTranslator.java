package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.Thresholds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Translates one logical batch into the batch for the underlying store. The changes of a new or
 * small document are applied to an {@link ExpandedDocument}, and all other changes are passed on.
 * Not thread-safe.
 */
final class BatchTranslator {
  /** The part of a logical batch that belongs to one document. */
  private static final class DocumentChanges {
    final List<SignedBlock> blocks = new ArrayList<>(1);
    final List<IndexRow> rows = new ArrayList<>();
    Optional<HeadMove> move = Optional.empty();
    boolean needsBody;
    boolean hasOnlyViewKeys = true;
  }

  /** The state of a document after the commit; see {@link SmallDocumentReader#onWritten}. */
  private record Result(DocumentId id, Optional<SmallDocument> header, List<SignedBlock> body) {}

  private final SmallDocumentReader small;
  private final IdAliases aliases;
  private final ScopeAuthors authors;
  private final SmallDocumentCodec codec;
  private final long sequence;
  private final Thresholds thresholds;

  /** The id prefixes of the small documents that this batch creates. */
  private final Set<Long> newIdPrefixes = new HashSet<>();

  private final Set<Digest> signatureBlocks = new HashSet<>();
  private final Set<ByteBuffer> authorKeys = new HashSet<>();
  private final List<Result> results = new ArrayList<>();
  private final List<DocumentId> uncached = new ArrayList<>();

  // The parts of the translated batch.
  private final List<SignedBlock> blocks = new ArrayList<>();
  private final List<HeadMove> moves = new ArrayList<>();
  private final List<IndexRow> rows = new ArrayList<>();
  private final List<StateRecord> states = new ArrayList<>();
  private final Set<Cid> dropped = new LinkedHashSet<>();

  /** Creates a translator for a store whose current commit sequence number is given. */
  BatchTranslator(
      SmallDocumentReader small,
      IdAliases aliases,
      ScopeAuthors authors,
      long sequence,
      Thresholds thresholds) {
    this.thresholds = thresholds;
    this.small = small;
    this.aliases = aliases;
    this.authors = authors;
    this.codec = new SmallDocumentCodec(aliases);
    this.sequence = sequence;
  }

  /** Returns false if a batch needs no translation. */
  static boolean changesDocuments(Batch batch) {
    return !batch.headMoves().isEmpty()
        || !batch.blocks().isEmpty()
        || batch.indexRows().stream().anyMatch(row -> DocumentTable.named(row.index()).isPresent());
  }

  /**
   * Translates a batch. Returns a conflict if a small document does not have the expected heads.
   *
   * @param createsSmallDocuments false to store new documents in the expanded form
   */
  Optional<CommitResult> add(Batch batch, boolean createsSmallDocuments) {
    states.addAll(batch.states());
    // Stores compact their files after blocks were dropped, so all drops are passed on.
    dropped.addAll(batch.dropped());
    // Removing each entry releases its memory during a large commit.
    for (var remaining = groupByDocument(batch).entrySet().iterator();
        remaining.hasNext();
        remaining.remove()) {
      var entry = remaining.next();
      DocumentId id = entry.getKey();
      DocumentChanges changes = entry.getValue();
      Optional<SmallDocument> before = find(id, changes);
      if (before.isPresent()) {
        Frontier heads = before.get().heads();
        if (changes.move.filter(move -> !move.expected().equals(heads)).isPresent()) {
          return Optional.of(new CommitResult.HeadsMoved(id, heads));
        }
        update(before.get(), changes);
      } else if (!createsSmallDocuments || !create(id, changes)) {
        blocks.addAll(changes.blocks);
        changes.move.ifPresent(moves::add);
        rows.addAll(changes.rows);
        results.add(new Result(id, Optional.empty(), List.of()));
      }
    }
    return Optional.empty();
  }

  private Map<DocumentId, DocumentChanges> groupByDocument(Batch batch) {
    Map<DocumentId, DocumentChanges> all = new LinkedHashMap<>();
    Function<DocumentId, DocumentChanges> changesOf =
        id -> all.computeIfAbsent(id, _ -> new DocumentChanges());
    batch.headMoves().forEach(move -> changesOf.apply(move.document()).move = Optional.of(move));
    batch.blocks().forEach(signed -> changesOf.apply(signed.block().document()).blocks.add(signed));
    all.values().forEach(changes -> changes.needsBody = true);
    for (IndexRow row : batch.indexRows()) {
      DocumentTable table = DocumentTable.named(row.index()).orElse(null);
      DocumentId id = table == null ? null : table.documentOf(row.key()).orElse(null);
      if (table != null && id != null) {
        DocumentChanges changes = changesOf.apply(id);
        changes.rows.add(row);
        changes.needsBody |= table.dependsOnBody();
        changes.hasOnlyViewKeys &= table == DocumentTable.VIEW_KEYS;
      } else if (row.index().equals(ScopeAuthors.TABLE)) {
        if (authorKeys.add(ByteBuffer.wrap(row.key()))) {
          authors.translate(row).ifPresent(rows::add);
        }
      } else {
        rows.add(row);
        if (row.index().equals(DocumentRows.SIGNATURE_BLOCKS)) {
          signatureBlocks.add(Digest.of(Arrays.copyOf(row.key(), 32)));
        }
      }
    }
    return all;
  }

  /** An unreadable header must not prevent a view from being built or dropped. */
  private Optional<SmallDocument> find(DocumentId id, DocumentChanges changes) {
    try {
      return small.find(id);
    } catch (CorruptDataException e) {
      if (changes.needsBody || !changes.hasOnlyViewKeys) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Stores a new document as a small document. Returns false if that is not possible. */
  private boolean create(DocumentId id, DocumentChanges changes) {
    if (changes.move.filter(move -> move.expected().isEmpty()).isEmpty()
        || !SmallDocument.fitsIntoBody(changes.blocks)
        || hasSignatureBlock(changes)
        || small.storedEntry(id).isPresent()) {
      return false;
    }
    ExpandedDocument document = new ExpandedDocument(id);
    List<IndexRow> others = apply(changes, document);
    Optional<SmallDocument> header = toSmall(document, sequence).filter(this::claimIdPrefix);
    if (header.isPresent()) {
      rows.addAll(others);
      writeSmall(Optional.empty(), header.get(), document);
    }
    return header.isPresent();
  }

  private Optional<SmallDocument> toSmall(ExpandedDocument document, long bodySequence) {
    return document
        .toSmall(bodySequence)
        .filter(header -> header.entry().blockCount() <= thresholds.smallDocumentBlocksMax());
  }

  private boolean claimIdPrefix(SmallDocument document) {
    long idPrefix = document.id().prefix64();
    return small.withIdPrefix(idPrefix).isEmpty() && newIdPrefixes.add(idPrefix);
  }

  /** A block that is or was a signature block has a record of its own in the store. */
  private boolean hasSignatureBlock(DocumentChanges changes) {
    return !signatureBlocks.isEmpty()
        && changes.blocks.stream()
            .anyMatch(signed -> signatureBlocks.contains(signed.block().cid().digest()));
  }

  private void update(SmallDocument before, DocumentChanges changes) {
    if (changes.hasOnlyViewKeys && !changes.needsBody && before.viewKeys().isEmpty()) {
      rows.addAll(changes.rows);
      return;
    }
    var document =
        new ExpandedDocument(
            before, changes.needsBody ? Optional.of(small.body(before)) : Optional.empty());
    boolean isUnreadable = !document.rows(DocumentTable.PACKS).isEmpty();
    List<IndexRow> others = apply(changes, document);
    if (isUnreadable && !document.rows(DocumentTable.PACKS).isEmpty()) {
      // The fault may be temporary, so only a complete repair or a removal may delete the body.
      throw new CorruptDataException(
          "the blocks of " + before.id() + " cannot be read; run verify");
    }
    Optional<SmallDocument> after =
        hasSignatureBlock(changes) ? Optional.empty() : toSmall(document, before.bodySequence());
    if (after.isEmpty() && !changes.needsBody) {
      changes.needsBody = true; // The expanded form must contain the blocks.
      update(before, changes);
      return;
    }
    rows.addAll(others);
    after.ifPresentOrElse(
        header -> writeSmall(Optional.of(before), header, document),
        () -> writeExpanded(before, document));
  }

  /** Applies changes to a document, and returns the rows that the document does not cover. */
  private List<IndexRow> apply(DocumentChanges changes, ExpandedDocument document) {
    changes.blocks.forEach(document::add);
    changes.move.ifPresent(move -> document.setHeads(move.next()));
    document.drop(dropped);
    List<IndexRow> others = new ArrayList<>(0);
    for (IndexRow row : changes.rows) {
      if (!document.apply(row)) {
        others.add(row);
      }
    }
    return others;
  }

  private void writeSmall(
      Optional<SmallDocument> before, SmallDocument after, ExpandedDocument document) {
    rows.addAll(codec.transition(before, Optional.of(after)));
    List<SignedBlock> body = document.blocks();
    if (!body.isEmpty()) {
      rows.add(codec.encodeBody(after, body));
    }
    if (after.viewKeys().isEmpty()) {
      rows.addAll(document.rows(DocumentTable.VIEW_KEYS));
    }
    if (results.size() < thresholds.cachedResultsMax()) {
      results.add(new Result(after.id(), Optional.of(after), body));
    } else {
      small.cache().remove(after.id().prefix64());
      uncached.add(after.id());
    }
  }

  /** Replaces a small document with its logical rows. A removed document has almost none. */
  private void writeExpanded(SmallDocument before, ExpandedDocument document) {
    rows.addAll(codec.transition(Optional.of(before), Optional.empty()));
    DocumentTable.ALL.forEach(table -> rows.addAll(document.rows(table)));
    blocks.addAll(document.blocks());
    if (document.heads().isEmpty()) {
      // The engine cannot list the blocks of an unreadable body, but the store must still compact.
      dropped.addAll(before.heads().heads());
    }
    // A move to the empty frontier changes nothing here, but notifies the store of a removal.
    moves.add(new HeadMove(before.id(), Frontier.EMPTY, document.heads()));
    results.add(new Result(before.id(), Optional.empty(), List.of()));
  }

  /** Replaces the stored rows of a document with a small document, if that is possible. */
  void convert(ExpandedDocument document) {
    SmallDocument header = toSmall(document, sequence).filter(this::claimIdPrefix).orElse(null);
    if (header == null) {
      return;
    }
    for (DocumentTable table : DocumentTable.ALL) {
      document.rows(table).forEach(row -> rows.add(IndexRow.delete(row.index(), row.key())));
    }
    document.blocks().forEach(signed -> dropped.add(signed.block().cid()));
    moves.add(new HeadMove(header.id(), header.heads(), Frontier.EMPTY));
    writeSmall(Optional.empty(), header, document);
  }

  /** Returns the translated batch. */
  Batch finish() {
    rows.addAll(aliases.drainUnwritten());
    return new Batch(blocks, moves, rows, states, new ArrayList<>(dropped));
  }

  /** Updates the cache after the translated batch has become durable. */
  void onWritten() {
    results.forEach(result -> small.onWritten(result.id(), result.header(), result.body()));
    uncached.forEach(small::onWrittenUncached);
  }
}
