package dev.pleach.test.model;

import dev.pleach.docdb.Document;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Describes what a call is meant to do with one document.
 *
 * @param effect computes the next state in a plain map, or throws {@link
 *     PlainDocument.RejectedException}
 */
record Intent(
    DocumentLocation location,
    Edit.Kind kind,
    Optional<Write> write,
    Optional<Edit> target,
    UnaryOperator<Optional<PlainDocument>> effect) {
  static Intent insert(Write write, Document document) {
    return writing(
        write,
        Edit.Kind.CREATE,
        before -> {
          PlainDocument.require(before.isEmpty());
          return Optional.of(PlainDocument.of(document));
        });
  }

  static Intent update(Write write, Change change) {
    return writing(write, Edit.Kind.UPDATE, before -> before.map(one -> changed(one, change)));
  }

  static Intent upsert(Write write, Document initial, Change change) {
    return writing(
        write,
        Edit.Kind.CREATE,
        before -> Optional.of(changed(before.orElse(PlainDocument.of(initial)), change)));
  }

  static Intent replace(Write write, Document replacement) {
    return writing(
        write, Edit.Kind.UPDATE, before -> before.map(any -> PlainDocument.of(replacement)));
  }

  static Intent delete(DocumentLocation location) {
    return new Intent(
        location, Edit.Kind.DELETE, Optional.empty(), Optional.empty(), before -> Optional.empty());
  }

  static Intent undo(Edit target, Optional<PlainDocument> earlier) {
    return new Intent(
        target.location(),
        target.kind.inverse(),
        Optional.empty(),
        Optional.of(target),
        before -> earlier);
  }

  private static Intent writing(
      Write write, Edit.Kind kind, UnaryOperator<Optional<PlainDocument>> effect) {
    return new Intent(write.location(), kind, Optional.of(write), Optional.empty(), effect);
  }

  private static PlainDocument changed(PlainDocument before, Change change) {
    PlainDocument after = before.copy();
    change.plain().accept(after);
    return after.copy();
  }

  boolean isRejectedBy(Optional<PlainDocument> document) {
    try {
      var _ = effect.apply(document);
      return false;
    } catch (PlainDocument.RejectedException e) {
      return true;
    }
  }
}
