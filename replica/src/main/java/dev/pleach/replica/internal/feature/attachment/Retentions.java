package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.feature.attachment.AttachmentInventory.Reference;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Stores which attachments this device keeps for evicted documents. The state record {@code
 * retained/<set>/<document>} contains the scope id, and the set has the flag {@link
 * ChunkSetRow#RETAINED} while such a record exists. Must be used only on the engine thread.
 */
final class Retentions {
  private static final String RETAINED = StoreSchema.Records.RETAINED_ATTACHMENTS;

  private final Store store;
  private final ChunkRefCounts refCounts;

  Retentions(Store store, ChunkRefCounts refCounts) {
    this.store = store;
    this.refCounts = refCounts;
  }

  private static String prefix(Digest id) {
    return RETAINED + id.hex() + "/";
  }

  void add(Reference reference, ChunkRefCounts.Edit edit) {
    edit.rowFor(reference.id()).setFlags(ChunkSetRow.RETAINED);
    edit.add(
        StateRecord.put(
            prefix(reference.id()) + reference.document().hex(), reference.scope().bytes()));
  }

  boolean contains(Digest id, DocumentId document) {
    return store.states().get(prefix(id) + document.hex()).isPresent();
  }

  /** Ends the retention of an attachment for the matching documents. */
  void remove(Digest id, Predicate<Reference> filter, ChunkRefCounts.Edit edit) {
    List<Reference> all = read(prefix(id));
    all.stream()
        .filter(filter)
        .forEach(one -> edit.add(StateRecord.delete(prefix(id) + one.document().hex())));
    if (all.stream().allMatch(filter)) {
      edit.rowFor(id).clearFlags(ChunkSetRow.RETAINED);
    }
  }

  /** Durably ends all matching retentions. */
  void removeAll(Predicate<Reference> filter) {
    ChunkRefCounts.Edit edit = refCounts.edit();
    all().stream()
        .filter(filter)
        .map(Reference::id)
        .distinct()
        .forEach(id -> remove(id, filter, edit));
    edit.write();
  }

  /** Returns the references of the evicted documents. */
  List<Reference> all() {
    return read(RETAINED);
  }

  private List<Reference> read(String prefix) {
    List<Reference> found = new ArrayList<>();
    store
        .states()
        .forEach(
            prefix,
            (name, scope) -> {
              int slash = name.lastIndexOf('/');
              found.add(
                  new Reference(
                      Digest.of(Hex.parse(name.substring(RETAINED.length(), slash))),
                      ScopeId.of(scope),
                      DocumentId.of(Hex.parse(name.substring(slash + 1))),
                      true));
            });
    return found;
  }
}
