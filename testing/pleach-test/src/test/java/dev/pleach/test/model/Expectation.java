package dev.pleach.test.model;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Derives from the edits of one document which writes a user expects to see. The rules are:
 *
 * <ol>
 *   <li>A delete removes the edits that its author had received.
 *   <li>An edit that no delete has removed preserves the document that its author saw. If a
 *       concurrent delete has removed that document, the document returns whole.
 *   <li>An undo cancels its target, and a redo cancels the undo. Neither preserves a deleted
 *       document.
 *   <li>The undo of a delete counts as an edit of the document just before the delete.
 *   <li>A revoked edit has no effect.
 * </ol>
 */
final class Expectation {
  /** The edits that the device has, in causal order. */
  final Set<Edit> edits;

  final Set<Edit> revoked;

  private final Map<Edit, Set<Edit>> seenByEdit = new HashMap<>();
  private final Set<Edit> content;

  /** The edits without a key, which show nothing but still win against a concurrent delete. */
  private final Set<Edit> unreadable;

  Expectation(Set<Edit> edits, Set<Edit> revoked) {
    this(edits, revoked, Set.of());
  }

  Expectation(Set<Edit> edits, Set<Edit> revoked, Set<Edit> unreadable) {
    this.edits = edits;
    this.revoked = revoked;
    this.unreadable = unreadable;
    this.content = contentOf(edits);
    content.removeAll(unreadable);
  }

  Set<Edit> content() {
    return Collections.unmodifiableSet(content);
  }

  boolean exists() {
    return !content.isEmpty();
  }

  /** Returns true if an edit is neither deleted, undone nor revoked. */
  boolean isInEffect(Edit edit) {
    return content.contains(edit) && !isUndone(edit);
  }

  /** The undo of an upsert cancels its increment and its push, even if the document stays. */
  private boolean isUndone(Edit edit) {
    return edits.stream()
        .filter(undo -> undo.target.equals(Optional.of(edit)) && !revoked.contains(undo))
        .filter(undo -> !unreadable.contains(undo))
        .anyMatch(
            undo ->
                (undo.kind == Edit.Kind.DELETE ? undo.origin().isUpsert() : content.contains(undo))
                    && (edit.kind == Edit.Kind.DELETE || seenBy(undo).contains(edit))
                    && !isUndone(undo));
  }

  Stream<Edit> ofKind(Edit.Kind kind) {
    return edits.stream().filter(edit -> edit.kind == kind);
  }

  /** Returns the undos and redos of an edit. */
  List<Edit> undosOf(Edit edit) {
    return edits.stream().filter(one -> !one.equals(edit) && one.origin().equals(edit)).toList();
  }

  /** Returns the edits in the document that an author has changed, deleted or restored. */
  Set<Edit> seenBy(Edit edit) {
    Set<Edit> seen = seenByEdit.get(edit);
    if (seen == null) {
      seen = contentOf(edit.past);
      seen.removeAll(deletedWhileEvicted(edit));
      unopposedDeletes(edit).map(delete -> delete.past).forEach(seen::removeAll);
      seenByEdit.put(edit, seen);
    }
    return seen;
  }

  /**
   * Returns the valid deletes of a document that an author did not see, because another delete was
   * revoked only later. The edit of that author does not preserve the document.
   */
  private Stream<Edit> unopposedDeletes(Edit edit) {
    if (edit.found.isEmpty()
        || edit.past.stream()
            .noneMatch(one -> one.kind == Edit.Kind.DELETE && revoked.contains(one))) {
      return Stream.empty();
    }
    return ofKind(Edit.Kind.DELETE)
        .filter(delete -> !revoked.contains(delete) && !unreadable.contains(delete))
        .filter(
            delete ->
                delete.isConcurrentWith(edit)
                    && Collections.disjoint(delete.past, edit.found.orElseThrow()));
  }

  /**
   * A device may delete a document whose history it has evicted. When the history returns, a
   * background edit extends the delete to the earlier writes of that device and their past. Returns
   * those writes.
   */
  static Set<Edit> deletedWhileEvicted(Edit edit) {
    if (edit.kind != Edit.Kind.BACKGROUND) {
      return Set.of();
    }
    Set<Edit> written = new HashSet<>();
    Set<Edit> evicted = new HashSet<>();
    Set<Edit> deleted = new HashSet<>();
    for (Edit own : Ledger.select(edit.past, one -> one.author.equals(edit.author))) {
      if (own.past.isEmpty()) {
        evicted.addAll(written);
      } else if (own.kind == Edit.Kind.DELETE && Collections.disjoint(own.past, evicted)) {
        deleted.addAll(evicted);
      }
      written.add(own);
      written.addAll(own.past);
    }
    return Collections.unmodifiableSet(deleted);
  }

  private Set<Edit> contentOf(Set<Edit> version) {
    Set<Edit> remaining = Ledger.select(version, edit -> !revoked.contains(edit));
    Set<Edit> deletes =
        Ledger.select(
            remaining, edit -> edit.kind == Edit.Kind.DELETE && !unreadable.contains(edit));
    if (deletes.isEmpty()) {
      return remaining;
    }
    List.copyOf(remaining).forEach(edit -> remaining.removeAll(deletedWhileEvicted(edit)));
    remaining.removeAll(deletes);
    deletes.forEach(delete -> remaining.removeAll(delete.past));
    Set<Edit> result = Ledger.select(remaining, edit -> !edit.isPassive());
    for (int size = 0; size < result.size(); ) {
      size = result.size();
      for (Edit edit : Ledger.select(version, one -> !revoked.contains(one))) {
        if (result.contains(edit) || !Collections.disjoint(result, seenBy(edit))) {
          result.add(edit);
          result.addAll(seenBy(edit));
        }
      }
    }
    result.removeAll(deletes);
    return result;
  }
}
