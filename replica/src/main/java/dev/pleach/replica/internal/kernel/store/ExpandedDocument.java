package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.IndexRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The logical rows, blocks and heads of one document while a commit changes them. The result is
 * stored as a small document if a small document yields exactly these rows. Not thread-safe.
 */
public final class ExpandedDocument {
  private final DocumentId id;
  private final Map<DocumentTable, NavigableMap<byte[], IndexRow>> tables =
      new EnumMap<>(DocumentTable.class);
  private final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>(4);
  private Frontier heads = Frontier.EMPTY;
  private boolean hasBody = true;
  private boolean hasAllViewKeys = true;

  /** Creates a document without any data. */
  public ExpandedDocument(DocumentId id) {
    this.id = id;
  }

  /**
   * Expands a small document.
   *
   * @param body the body, or empty to omit the blocks and the rows that depend on them
   */
  ExpandedDocument(SmallDocument document, Optional<List<SignedBlock>> body) {
    id = document.id();
    heads = document.heads();
    hasBody = body.isPresent();
    hasAllViewKeys = document.viewKeys().isPresent();
    body.orElse(List.of()).forEach(this::add);
    for (DocumentTable table : DocumentTable.ALL) {
      if (hasBody || !table.dependsOnBody()) {
        document
            .rows(table, body::orElseThrow)
            .forEach(row -> rowsToChange(table).put(row.key(), row));
      }
    }
  }

  Frontier heads() {
    return heads;
  }

  public void setHeads(Frontier next) {
    heads = next;
  }

  List<SignedBlock> blocks() {
    return new ArrayList<>(blocks.values());
  }

  /** Adds a block. As in any store, a signature is never lost by adding a block again. */
  public void add(SignedBlock block) {
    blocks.merge(
        block.block().cid(), block, (old, added) -> added.signature().isPresent() ? added : old);
  }

  void drop(Set<Cid> dropped) {
    blocks.keySet().removeIf(dropped::contains);
  }

  /** Applies a change. Returns false if the change must go to the underlying store instead. */
  public boolean apply(IndexRow row) {
    DocumentTable table = DocumentTable.named(row.index()).orElseThrow();
    if (table == DocumentTable.VIEW_KEYS && !hasAllViewKeys) {
      return false;
    }
    if (row.value().isEmpty()) {
      return rowsToChange(table).remove(row.key()) != null;
    }
    rowsToChange(table).put(row.key(), row);
    return true;
  }

  private NavigableMap<byte[], IndexRow> rowsToChange(DocumentTable table) {
    return tables.computeIfAbsent(table, _ -> new TreeMap<>(Backports::compareUnsigned));
  }

  /** Returns the rows in a table, in ascending order. */
  public Collection<IndexRow> rows(DocumentTable table) {
    NavigableMap<byte[], IndexRow> rows = tables.get(table);
    return rows == null ? List.of() : rows.values();
  }

  /** Returns the header for this document, or empty if the document cannot be a small document. */
  Optional<SmallDocument> toSmall(long bodySequence) {
    if (rows(DocumentTable.DOCUMENTS).isEmpty()) {
      return Optional.empty();
    }
    byte[] entryBytes = rows(DocumentTable.DOCUMENTS).iterator().next().value().orElseThrow();
    DocumentRows.Entry entry = DocumentRows.readEntry(entryBytes);
    List<DocumentRows.BlockPosition> tips = new ArrayList<>(1);
    int headsAmongTips = 0;
    for (IndexRow row : rows(DocumentTable.TIPS)) {
      var position = DocumentRows.readPosition(row.key(), row.value().orElseThrow());
      tips.add(position);
      headsAmongTips += heads.contains(position.tip().cid()) ? 1 : 0;
    }
    List<SignedBlock> body = blocks();
    var document = new SmallDocument(id, entry, heads, tips, viewKeys(), bodySequence);
    boolean fits =
        entry.ordinal() == entry.blockCount()
            && entry.name().documentId().equals(id)
            && headsAmongTips == heads.heads().size()
            && hasSameRows(DocumentTable.SCOPE_DOCUMENTS, document, body)
            && hasSameRows(DocumentTable.CHANGE_LOG, document, body)
            && (!hasBody || fitsIntoBody(document, body));
    return fits ? Optional.of(document) : Optional.empty();
  }

  private boolean fitsIntoBody(SmallDocument document, List<SignedBlock> body) {
    return SmallDocument.fitsIntoBody(body)
        && SmallDocument.headsOf(body).equals(heads)
        && hasSameRows(DocumentTable.BLOCK_ORDER, document, body)
        && rows(DocumentTable.PACKS).isEmpty()
        && rows(DocumentTable.STUBS).isEmpty();
  }

  private Optional<List<byte[]>> viewKeys() {
    List<byte[]> keys = new ArrayList<>(1);
    int bytes = 0;
    for (IndexRow row : rows(DocumentTable.VIEW_KEYS)) {
      keys.add(row.key());
      bytes += row.key().length - DocumentTable.VIEW_KEYS.idEnd;
    }
    return hasAllViewKeys && bytes <= SmallDocument.VIEW_KEY_BYTES_MAX
        ? Optional.of(keys)
        : Optional.empty();
  }

  private boolean hasSameRows(DocumentTable table, SmallDocument document, List<SignedBlock> body) {
    Iterator<IndexRow> actual = rows(table).iterator();
    for (IndexRow computed : document.rows(table, () -> body)) {
      if (!actual.hasNext() || !isSame(actual.next(), computed)) {
        return false;
      }
    }
    return !actual.hasNext();
  }

  private static boolean isSame(IndexRow one, IndexRow other) {
    return Arrays.equals(one.key(), other.key())
        && Arrays.equals(one.value().orElseThrow(), other.value().orElseThrow());
  }
}
