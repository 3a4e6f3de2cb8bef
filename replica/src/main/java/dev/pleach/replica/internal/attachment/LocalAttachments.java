package dev.pleach.replica.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.StoreSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tracks the attachments that this device must keep, by the scopes of their documents.
 *
 * <p>An attachment is <i>retained</i> for an evicted document until a peer accepts the attachment
 * or the document returns. The state record {@code retained/<set>/<document>} contains the scope
 * id. Must be used only on the engine thread.
 */
public final class LocalAttachments {
  private static final String RETAINED = StoreSchema.Records.RETAINED_ATTACHMENTS;
  private static final int ID_BYTES = 32;
  private static final int PAGE_SIZE = 1_024;

  private final LocalStore local;
  private final ChunkRefCounts refCounts;

  /** A superset of the local attachments, which is read from the store at the first use. */
  private final Map<ScopeId, Set<Digest>> byScope = new TreeMap<>();

  private boolean isLoaded;

  LocalAttachments(LocalStore local, ChunkRefCounts refCounts) {
    this.local = local;
    this.refCounts = refCounts;
  }

  private void load() {
    if (isLoaded) {
      return;
    }
    byte[] from = ChunkRefCounts.EMPTY_KEY;
    for (boolean hasMore = refCounts.totals().bytes() != refCounts.totals().fetchedBytes();
        hasMore; ) {
      List<ChunkRefCounts.Row> rows =
          refCounts.page(
              ChunkReferrers.REFERENCES_TABLE, ChunkRefCounts.EMPTY_KEY, from, PAGE_SIZE);
      for (ChunkRefCounts.Row row : rows) {
        Digest id = ChunkRefCounts.secondId(row.key());
        if (row.value()[0] == 1 && findNeeded(id).isPresent()) {
          add(DocumentId.of(Arrays.copyOf(row.key(), ID_BYTES)), id);
        }
        from = row.nextKey();
      }
      hasMore = rows.size() == PAGE_SIZE;
    }
    local
        .store()
        .states()
        .forEach(
            RETAINED,
            (name, value) ->
                add(
                    ScopeId.of(value),
                    Digest.of(
                        Hex.parse(name.substring(RETAINED.length(), name.lastIndexOf('/'))))));
    isLoaded = true;
  }

  private void add(DocumentId document, Digest id) {
    local.name(document).ifPresent(name -> add(name.scope(), id));
  }

  private void add(ScopeId scope, Digest id) {
    byScope.computeIfAbsent(scope, any -> new LinkedHashSet<>()).add(id);
  }

  private Optional<ChunkSetRow> findNeeded(Digest id) {
    return refCounts
        .find(id)
        .filter(
            set ->
                set.hasAnyFlag(ChunkSetRow.LOCAL_ONLY)
                    && (set.referencing > 0 || set.hasAnyFlag(ChunkSetRow.RETAINED)));
  }

  /**
   * Records that a stored document references an attachment, which then needs no retention for that
   * document.
   */
  void onReferenced(DocumentId document, Digest id, boolean isNew, ChunkRefCounts.Edit edit) {
    ChunkSetRow set = edit.rowFor(id);
    if (set.hasAnyFlag(ChunkSetRow.LOCAL_ONLY)) {
      add(document, id);
    }
    if (isNew && set.hasAnyFlag(ChunkSetRow.RETAINED)) {
      String own = prefix(id) + document.hex();
      edit.add(StateRecord.delete(own));
      if (retentions(id).stream().allMatch(own::equals)) {
        set.clearFlags(ChunkSetRow.RETAINED);
      }
    }
  }

  void retain(DocumentId document, Digest id, ChunkRefCounts.Edit edit) {
    ChunkSetRow set = edit.rowFor(id);
    if (set.hasAnyFlag(ChunkSetRow.LOCAL_ONLY)) {
      set.setFlags(ChunkSetRow.RETAINED);
      add(document, id);
      local
          .name(document)
          .ifPresent(
              name -> edit.add(StateRecord.put(prefix(id) + document.hex(), name.scope().bytes())));
    }
  }

  private static String prefix(Digest id) {
    return RETAINED + id.hex() + "/";
  }

  private List<String> retentions(Digest id) {
    List<String> names = new ArrayList<>();
    local.store().states().forEach(prefix(id), (name, value) -> names.add(name));
    return names;
  }

  /** Returns the scopes that may have local attachments. */
  public List<ScopeId> scopes() {
    load();
    return List.copyOf(byScope.keySet());
  }

  public List<LocalAttachment> all(ScopeId scope) {
    return list(scope, set -> true);
  }

  /** Returns the attachments that no peer or remote storage is known to have. */
  public List<LocalAttachment> unsent(ScopeId scope) {
    return list(scope, set -> !set.hasAnyFlag(ChunkSetRow.DELIVERED));
  }

  public List<LocalAttachment> unsentOrRetained(ScopeId scope) {
    return list(
        scope,
        set -> !set.hasAnyFlag(ChunkSetRow.DELIVERED) || set.hasAnyFlag(ChunkSetRow.RETAINED));
  }

  private List<LocalAttachment> list(ScopeId scope, Predicate<ChunkSetRow> filter) {
    load();
    List<LocalAttachment> found = new ArrayList<>();
    for (Iterator<Digest> ids = byScope.getOrDefault(scope, Set.of()).iterator(); ids.hasNext(); ) {
      Digest id = ids.next();
      Optional<ChunkSetRow> set = findNeeded(id);
      set.filter(filter).ifPresent(one -> found.add(new LocalAttachment(id, one.bytes)));
      if (set.isEmpty()) {
        ids.remove();
      }
    }
    return found;
  }

  /** Moves an attachment to the end of the lists of its scope. */
  public void postpone(ScopeId scope, Digest id) {
    Optional.ofNullable(byScope.get(scope))
        .filter(ids -> ids.remove(id))
        .ifPresent(ids -> ids.add(id));
  }

  public boolean isRetained(Digest id) {
    return refCounts.find(id).filter(set -> set.hasAnyFlag(ChunkSetRow.RETAINED)).isPresent();
  }

  /** Returns true if this device has all chunks of a peer's attachment. */
  public boolean isStored(LocalAttachment attachment) {
    return refCounts
        .find(attachment.id())
        .filter(
            set ->
                set.bytes >= Math.max(1, attachment.bytes())
                    && !set.hasAnyFlag(ChunkSetRow.DELETING | ChunkSetRow.ERASED))
        .isPresent();
  }

  /** Keeps a peer's attachment as if this device had added the attachment. */
  public void accept(ScopeId scope, Digest id) {
    ChunkRefCounts.Edit edit = refCounts.edit();
    edit.rowFor(id).setFlags(ChunkSetRow.LOCAL_ONLY | ChunkSetRow.DELIVERED);
    edit.write();
    add(scope, id);
  }

  public void markDelivered(List<LocalAttachment> attachments) {
    ChunkRefCounts.Edit edit = refCounts.edit();
    attachments.forEach(one -> edit.rowFor(one.id()).setFlags(ChunkSetRow.DELIVERED));
    edit.write();
  }

  /**
   * Lets the garbage collector treat an attachment like a downloaded one, because a peer has
   * accepted the attachment.
   */
  public void release(Digest id) {
    ChunkRefCounts.Edit edit = refCounts.edit();
    edit.rowFor(id)
        .clearFlags(ChunkSetRow.LOCAL_ONLY | ChunkSetRow.RETAINED | ChunkSetRow.DELIVERED);
    retentions(id).forEach(name -> edit.add(StateRecord.delete(name)));
    edit.write();
  }

  /** Returns the references of the evicted documents whose attachments are retained. */
  List<AttachmentInventory.Reference> retainedReferences() {
    List<AttachmentInventory.Reference> found = new ArrayList<>();
    local
        .store()
        .states()
        .forEach(
            RETAINED,
            (name, scope) -> {
              int slash = name.lastIndexOf('/');
              found.add(
                  new AttachmentInventory.Reference(
                      Digest.of(Hex.parse(name.substring(RETAINED.length(), slash))),
                      ScopeId.of(scope),
                      DocumentId.of(Hex.parse(name.substring(slash + 1))),
                      true));
            });
    return found;
  }
}
