package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One commit of a tracked document, described by what the user asked for. Compares by identity. */
final class Edit {
  enum Kind {
    /** An insert, or an upsert of a document that its author did not have. */
    CREATE,
    UPDATE,
    /** A delete, or the undo of an edit that has created or restored the document. */
    DELETE,
    /** The undo of a delete. */
    RESTORE,
    /** The empty commit before a {@link #RESTORE}, which is concurrent with the delete. */
    OVERRIDE,
    /** A commit without a call: the result of a conflict handler, or a rebase after an erasure. */
    BACKGROUND;

    /** Returns the kind of the edit that undoes an edit of this kind. */
    Kind inverse() {
      return switch (this) {
        case CREATE, RESTORE -> DELETE;
        case DELETE -> RESTORE;
        case UPDATE, OVERRIDE, BACKGROUND -> UPDATE;
      };
    }
  }

  final Cid cid;
  final TrackedDocument document;

  /** The name of the device that has made the edit. */
  final String author;

  /** The edits of the same document that the author had received. */
  final Set<Edit> past;

  /** The edits in the document that the caller saw, under the revocations that its device knew. */
  Optional<Set<Edit>> found = Optional.empty();

  Kind kind = Kind.BACKGROUND;
  Optional<Write> write = Optional.empty();

  /** The edit that this edit undoes or reverts. The target of a redo is an undo. */
  Optional<Edit> target = Optional.empty();

  /** All edits of the same call. A call with several edits is a transaction. */
  List<Edit> call = List.of(this);

  Edit(Cid cid, TrackedDocument document, String author, Set<Edit> past) {
    this.cid = cid;
    this.document = document;
    this.author = author;
    this.past = past;
  }

  DocumentLocation location() {
    return document.location();
  }

  boolean isConcurrentWith(Edit other) {
    return !equals(other) && !past.contains(other) && !other.past.contains(this);
  }

  /** Returns the first edit of a chain of undos and redos. */
  Edit origin() {
    return target.map(Edit::origin).orElse(this);
  }

  @Override
  public String toString() {
    return write
        .map(Write::toString)
        .orElseGet(
            () ->
                target
                    .map(one -> "the undo by " + author + " of " + one)
                    .orElse("the " + kind + " of " + author + " in " + location()));
  }

  /** Returns true for an edit that does not preserve a concurrently deleted document. */
  boolean isPassive() {
    return kind == Kind.BACKGROUND
        || kind == Kind.RESTORE
        || (kind == Kind.UPDATE && target.isPresent());
  }

  boolean isUpsert() {
    return kind == Kind.CREATE && write.filter(one -> one.amount().signum() != 0).isPresent();
  }
}
