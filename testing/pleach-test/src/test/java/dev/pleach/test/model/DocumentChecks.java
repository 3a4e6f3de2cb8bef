package dev.pleach.test.model;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that one document of one device shows each expected write once, and no other write. */
final class DocumentChecks {
  private final Run run;
  private final Model model;
  private final DocumentView view;
  private final Expectation expected;
  private final MergeCauses causes;
  private final Document document;
  private final List<Write> shown;
  private final Optional<DocumentSnapshot> twin;
  private final boolean lacksPurgedValue;

  DocumentChecks(Run run, DocumentView view) {
    this.run = run;
    this.model = run.model;
    this.view = view;
    this.expected = run.visibility.expectationOf(view);
    this.causes = new MergeCauses(expected, run);
    this.twin = run.twin.readIfIncomplete(view, expected);
    this.lacksPurgedValue = Exemption.PURGED.covers(twin.isPresent());
    this.document =
        twin.map(one -> Document.of(((Value.MapValue) one.toValue()).entries()))
            .or(view::shown)
            .orElse(Document.EMPTY);
    this.shown = model.writesIn(document);
  }

  void check() {
    run.visibility.checkWait(view, expected.edits);
    if (Visibility.isEvictedAndWaiting(view)) {
      return;
    }
    run.check(
        !view.isHidden()
            || view.shown()
                .filter(
                    SubscriptionActions.filterOf(view.peer(), view.location().collection())
                        ::matches)
                .isEmpty(),
        Invariant.SUBSCRIBED_EXACTLY,
        () -> view + " matches a subscription, but is hidden");
    checkSum();
    for (Edit edit : expected.edits) {
      edit.write.ifPresent(write -> checkWrite(edit, write));
    }
    for (Write write : shown) {
      if (expected.edits.stream().noneMatch(edit -> edit.write.equals(Optional.of(write)))
          && !isRebased(write)) {
        fail(Invariant.STAYS_REMOVED, Optional.empty(), write + " has no commit, but is visible");
      }
    }
    if (shown.isEmpty() && !document.isEmpty() && !expected.exists()) {
      fail(Invariant.STAYS_REMOVED, Optional.empty(), "the deleted document is visible");
    }
  }

  /**
   * Returns true if an author may have copied a write from the document after a revoked erasure.
   */
  private boolean isRebased(Write write) {
    return run.erasures.wasErased(view.document())
        && expected.ofKind(Edit.Kind.BACKGROUND).findAny().isPresent()
        && run.ledger.edits().stream()
            .anyMatch(
                edit ->
                    edit.write.equals(Optional.of(write))
                        && edit.location().equals(view.location())
                        && !edit.document.equals(view.document()));
  }

  private void checkSum() {
    BigDecimal sum = shown.stream().map(Write::amount).reduce(BigDecimal.ZERO, BigDecimal::add);
    BigDecimal difference = document.decimal("sum").orElse(BigDecimal.ZERO).subtract(sum);
    if (difference.signum() != 0) {
      fail(Invariant.SUMS, Optional.empty(), "the visible writes add up to " + sum);
    }
  }

  private void checkWrite(Edit edit, Write write) {
    int count = Collections.frequency(shown, write);
    boolean isExpected = expected.isInEffect(edit);
    if (count > 1) {
      fail(Invariant.EXACTLY_ONCE, Optional.empty(), write + " is there " + count + " times");
    } else if (count == 0 && isExpected) {
      fail(Invariant.DURABILITY, causes.ofMissing(edit), write + " is missing");
    } else if (count == 1 && !isExpected) {
      fail(Invariant.STAYS_REMOVED, Optional.empty(), write + " was removed, but is visible");
    } else if (count == 1) {
      checkOverwritten(edit, write);
      if (model.added.containsKey(write) && !view.isHidden()) {
        checkAddition(edit, write, model.added.get(write));
      }
    }
  }

  /** An undo may write an overwritten value again, unless the undo came before the write. */
  private void checkOverwritten(Edit edit, Write write) {
    if (write.replaced().isPresent()
        && write.replaced().equals(document.text("last"))
        && expected.edits.stream()
            .noneMatch(undo -> undo.target.isPresent() && !edit.past.contains(undo))) {

      fail(
          Invariant.CAUSALITY,
          Optional.empty(),
          "the value that " + write + " has replaced is back");
    }
  }

  /** Checks that a character or a tree node occurs exactly once, unless a write has deleted it. */
  private void checkAddition(Edit edit, Write write, String added) {
    boolean isCharacter = added.length() == 1;
    String field = isCharacter ? "text" : "tree";
    String content = document.get(field).map(Value::toString).orElse("");
    Set<Edit> deleters =
        Ledger.select(
            expected.edits,
            one ->
                one.write
                    .map(model.deleted::get)
                    .filter(items -> items.contains(added))
                    .isPresent());
    boolean isDeleted = deleters.stream().anyMatch(one -> shown.contains(one.write.orElseThrow()));
    CharacterCopies copies = new CharacterCopies(expected, run.rights, edit, deleters);
    int count = (content.length() - content.replace(added, "").length()) / added.length();
    if (count > (isCharacter ? copies.countMax() : 1)) {
      fail(
          Invariant.EXACTLY_ONCE,
          isCharacter ? copies.causeOfSurplus() : Optional.empty(),
          added + " of " + write + " is there " + count + " times");
    } else if (count == 0) {
      if (!(isCharacter ? isDeleted : Exemption.TREE_NODE.covers(isDeleted))
          && !Exemption.PURGED.covers(isCharacter && mayBeDeletedAsPlaceholder(edit))
          && !hasConflictWith(field, added)) {
        fail(
            Invariant.DURABILITY,
            isCharacter ? Optional.empty() : causes.ofMissingNode(edit, deleters),
            added + " of " + write + " is missing");
      }
    } else if (isCharacter && isDeleted && !copies.maySurviveDeletion()) {
      fail(
          Invariant.STAYS_REMOVED,
          copies.causeOfSurplus(),
          "the deleted character " + added + " is back");
    } else if (model.marks.containsKey(write)
        && !(model.marks.get(write).equals(Model.SHARED_MARK)
            && (model.unmarked.contains(added) || mayBeUnmarkedWhileRevoked(edit)))
        && !lacksPurgedValue
        && !hasMark(added, model.marks.get(write))) {
      fail(Invariant.DURABILITY, Optional.empty(), "the mark of " + write + " is missing");
    }
  }

  /** The removal of a mark also covers the revoked characters that its author has in the range. */
  private boolean mayBeUnmarkedWhileRevoked(Edit insertion) {
    return expected.edits.stream()
        .filter(one -> one.write.map(model.marks::get).equals(Optional.of(Model.SHARED_MARK)))
        .anyMatch(
            one ->
                one.past.contains(insertion)
                    && one.found.filter(seen -> !seen.contains(insertion)).isPresent());
  }

  /**
   * Returns true if an insertion was deleted with its document, and a later write has deleted the
   * placeholder of a purged character.
   */
  private boolean mayBeDeletedAsPlaceholder(Edit insertion) {
    return expected.edits.stream()
            .filter(later -> later.past.contains(insertion))
            .flatMap(later -> later.write.map(model.deleted::get).stream())
            .anyMatch(deleted -> deleted.contains("\uFFFD"))
        && expected.ofKind(Edit.Kind.DELETE).anyMatch(delete -> delete.past.contains(insertion));
  }

  /** Searches the values that have lost a conflict, which follow the visible value. */
  private boolean hasConflictWith(String field, String added) {
    return twin
        .map(one -> one.conflicts(Path.of(field)))
        .orElseGet(() -> view.collection().conflicts(view.location().id(), field))
        .stream()
        .skip(1)
        .anyMatch(value -> value.toString().contains(added));
  }

  private boolean hasMark(String character, String mark) {
    return view.collection().spans(view.location().id(), "text").stream()
        .anyMatch(
            span ->
                span.text("insert").orElse("").contains(character)
                    && span.get("attributes." + mark).isPresent());
  }

  private void fail(Invariant invariant, Optional<Cause> cause, String message) {
    run.fail(invariant, cause, view + ": " + message + "; the document is " + document);
  }
}
