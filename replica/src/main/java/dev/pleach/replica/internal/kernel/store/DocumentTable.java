package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The logical tables whose rows a {@link SmallDocument} replaces. Each key has a document id. */
public enum DocumentTable {
  DOCUMENTS(StoreSchema.Tables.DOCUMENTS, 0),
  SCOPE_DOCUMENTS(StoreSchema.Tables.SCOPE_DOCUMENTS, 32),
  CHANGE_LOG(StoreSchema.Tables.CHANGE_LOG, 32 + 8),
  TIPS(StoreSchema.Tables.TIPS, 0),
  VIEW_KEYS(StoreSchema.Tables.VIEW_ROWS_BY_DOCUMENT, 16),
  BLOCK_ORDER(StoreSchema.Tables.BLOCK_ORDER, 0),
  PACKS(StoreSchema.Tables.PACKS, 0),
  STUBS(StoreSchema.Tables.STUBS, 0);

  static final List<DocumentTable> ALL = List.of(values());

  private static final Map<String, DocumentTable> BY_INDEX = new HashMap<>();

  static {
    ALL.forEach(table -> BY_INDEX.put(table.index, table));
  }

  public final String index;

  /** The range of the document id in a key, in bytes. */
  final int idStart;

  final int idEnd;

  DocumentTable(String index, int idStart) {
    this.index = index;
    this.idStart = idStart;
    this.idEnd = idStart + 32;
  }

  static Optional<DocumentTable> named(String index) {
    return Optional.ofNullable(BY_INDEX.get(index));
  }

  /** Returns the document of a key or key prefix, or empty if the prefix ends too early. */
  Optional<DocumentId> documentOf(byte[] key) {
    return key.length < idEnd
        ? Optional.empty()
        : Optional.of(DocumentId.of(Arrays.copyOfRange(key, idStart, idEnd)));
  }

  /** Returns true if the rows of a small document cannot be computed from its header alone. */
  boolean dependsOnBody() {
    return this == BLOCK_ORDER || this == PACKS || this == STUBS;
  }

  /**
   * Returns true if the underlying store may have rows of a small document in this table. The
   * change log may still list an earlier erasure of the same name.
   */
  boolean mayStoreRowsOf(SmallDocument document) {
    return this == CHANGE_LOG
        || this == STUBS
        || (this == VIEW_KEYS && document.viewKeys().isEmpty());
  }
}
