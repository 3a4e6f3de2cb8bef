package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.internal.session.Coverage;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A document as it is here: perhaps not yet, or not any more.
 *
 * @param id the document
 * @param find asks anew each time
 * @param unreadable whether it is absent whatever comes: it cannot be read here, or is erased
 * @param coverage of its scope
 */
public record LocalDocument(
    DocumentId id,
    Supplier<Optional<DocumentView>> find,
    BooleanSupplier unreadable,
    Coverage coverage) {
  /** A document whose blocks go both ways. */
  public LocalDocument(
      DocumentId id, Supplier<Optional<DocumentView>> find, BooleanSupplier unreadable) {
    this(id, find, unreadable, Coverage.twoWay());
  }

  /** Returns a document of a scope. */
  public static LocalDocument of(SharedScope scope, DocumentId document) {
    Supplier<Optional<DocumentView>> find =
        () -> scope.view().flatMap(view -> view.document(document));
    long doc8 = document.prefix64();
    BooleanSupplier unreadable =
        () ->
            find.get().isEmpty()
                && scope
                    .view()
                    .filter(view -> view.isUnreadable(doc8) || view.isErased(doc8))
                    .isPresent();
    return new LocalDocument(document, find, unreadable, scope.coverage());
  }

  boolean sends() {
    return coverage.flow().sends();
  }

  boolean takes() {
    return coverage.flow().takes();
  }

  Optional<DocumentView> found() {
    return find.get();
  }

  /** True if the document is absent because what is here of it cannot be read, or it is erased. */
  boolean isUnreadable() {
    return unreadable.getAsBoolean();
  }

  boolean isAbsent() {
    return find.get().isEmpty();
  }

  DocumentView view() {
    return find.get().orElseThrow(() -> new IllegalStateException(id + " is not here"));
  }

  long blockCount() {
    return find.get().map(DocumentView::blockCount).orElse(0L);
  }

  Frontier heads() {
    return find.get().map(DocumentView::heads).orElse(Frontier.EMPTY);
  }

  /** Returns those of the blocks that are not here, at most so many. */
  List<Cid> missing(Collection<Cid> blocks, Collection<Cid> more, int most) {
    Optional<DocumentView> here = find.get();
    Set<Cid> missing = new LinkedHashSet<>(blocks);
    missing.addAll(more);
    missing.removeIf(cid -> here.isPresent() && here.get().known(cid));
    return missing.stream().limit(most).toList();
  }
}
