package dev.pleach.test.model;

import dev.pleach.docdb.Document;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Compares the owner's final documents with the model. */
final class DocumentChecks {
  private final Run run;
  private final Model model;

  /** False while a member lacks the right to write, so that some of its writes have no effect. */
  private final boolean areAllWritesAuthorized;

  DocumentChecks(Run run, boolean areAllWritesAuthorized) {
    this.run = run;
    this.model = run.model;
    this.areAllWritesAuthorized = areAllWritesAuthorized;
  }

  void checkDurability(List<Write> required) {
    for (Write write : required) {
      Set<Write> seenAtDemotion = model.demoted.get(write.author());
      if (areAllWritesAuthorized || seenAtDemotion == null || seenAtDemotion.contains(write)) {
        Document document = run.owner().read(write.location()).orElse(Document.EMPTY);
        run.check(
            model.writesIn(document).contains(write),
            Invariant.DURABILITY,
            () -> write + " is lost; the document is " + document);
      }
    }
  }

  void checkDocument(DocumentLocation location) {
    Document document = run.twin.read(run.owner(), location).orElse(Document.EMPTY);
    List<Write> writes = model.writesIn(document);
    run.check(
        writes.stream().noneMatch(model.refused::contains),
        Invariant.EXACTLY_ONCE,
        () -> "a refused write has taken effect in " + document);
    if (document.isEmpty() || model.recreatedByUndo.contains(location)) {
      return;
    }
    run.check(
        document.get("inserted").isPresent() || !areAllWritesAuthorized,
        Invariant.WHOLE_DOCUMENTS,
        () -> location + " has lost the fields of its insert: " + document);
    run.check(
        new HashSet<>(writes).size() == writes.size(),
        Invariant.EXACTLY_ONCE,
        () -> "a push was applied twice in " + document);
    BigDecimal sum = writes.stream().map(Write::amount).reduce(BigDecimal.ZERO, BigDecimal::add);
    BigDecimal deficit = sum.subtract(document.decimal("sum").orElse(BigDecimal.ZERO));
    run.check(
        deficit.signum() == 0,
        isSumOfSome(deficit, writesRemovedTwice(location))
            ? Invariant.REMOVED_ONCE
            : Invariant.EXACTLY_ONCE,
        () -> "the increments of the logged writes add up to " + sum + " in " + document);
    if (!model.undone.contains(location) && !model.recreated.contains(location)) {
      checkCausality(document, writes);
      writes.forEach(write -> checkAddition(location, document, writes, write));
    }
  }

  /**
   * Returns the writes that were both undone and deleted, if several devices have deleted the
   * document.
   */
  private List<Write> writesRemovedTwice(DocumentLocation location) {
    return model.deleters.getOrDefault(location, Set.of()).size() < 2
        ? List.of()
        : model.undoneWrites.stream()
            .filter(
                write -> write.location().equals(location) && model.deletedWrites.contains(write))
            .toList();
  }

  private static boolean isSumOfSome(BigDecimal total, List<Write> writes) {
    if (total.signum() <= 0 || writes.isEmpty()) {
      return total.signum() == 0;
    }
    List<Write> rest = writes.subList(1, writes.size());
    return isSumOfSome(total, rest) || isSumOfSome(total.subtract(writes.get(0).amount()), rest);
  }

  private void checkCausality(Document document, List<Write> writes) {
    for (Write write : writes) {
      run.check(
          write.replaced().isEmpty() || !write.replaced().equals(document.text("last")),
          Invariant.CAUSALITY,
          () -> write + " has replaced the field 'last', but its old value is back: " + document);
    }
  }

  /** Checks that a character or a tree node occurs exactly once, unless a write has deleted it. */
  private void checkAddition(
      DocumentLocation location, Document document, List<Write> writes, Write write) {
    String added = model.added.get(write);
    if (added == null) {
      return;
    }
    boolean isCharacter = model.deletedCharacters.containsKey(write);
    boolean mayBePruned = !isCharacter && model.prunedTrees.contains(location);
    boolean isDeleted =
        writes.stream().anyMatch(one -> added.equals(model.deletedCharacters.get(one)));
    String content = isCharacter ? document.text("text").orElse("") : document.toString();
    int first = content.indexOf(added);
    run.check(
        first == content.lastIndexOf(added) && (first >= 0 || isDeleted || mayBePruned),
        Invariant.EXACTLY_ONCE,
        () -> added + " of " + write + " is not there exactly once: " + document);
    run.check(
        first < 0 || !isDeleted,
        Invariant.CAUSALITY,
        () -> "the deleted character " + added + " is back: " + document);
  }
}
