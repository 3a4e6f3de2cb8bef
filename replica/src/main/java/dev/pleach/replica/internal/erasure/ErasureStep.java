package dev.pleach.replica.internal.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.DocumentRemoval;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies erasures as one {@link DocumentRemoval}. Applying an erasure is idempotent, and the order
 * of erasures does not matter: an erased document is erased in all its history generations,
 * including generations that another device has written concurrently. Must be used only on the
 * engine thread.
 */
final class ErasureStep {
  private static final Logger LOG = LoggerFactory.getLogger(ErasureStep.class);
  private static final Optional<Erased.Mark> ERASED = Optional.of(Erased.Mark.ERASED);
  private static final Optional<Erased.Mark> REPLACED = Optional.of(Erased.Mark.REPLACED);

  private final LocalStore local;

  private final Erased erased;
  private final NextEditions editions;
  private final OwnEdits own;
  private final DocumentRemoval removal;

  /** The history generations that may need further work after this batch. */
  private final Set<DocumentId> due = new LinkedHashSet<>();

  private final Set<ScopeId> wholeScopes = new LinkedHashSet<>();

  /**
   * The names that received a tombstone, each with the document that was visible under that name.
   */
  private final Map<DocumentName, DocumentName> vacated = new LinkedHashMap<>();

  ErasureStep(LocalStore local, Committer committer, NextEditions editions, OwnEdits own) {
    this.local = local;

    this.erased = local.erased();
    this.editions = editions;
    this.own = own;
    this.removal = committer.newRemoval(ChangeCause.ERASED);
    own.begin();
  }

  DocumentRemoval removal() {
    return removal;
  }

  Set<DocumentId> due() {
    return due;
  }

  /** Returns the scopes that this batch erases entirely. Their documents are still in the store. */
  Set<ScopeId> wholeScopes() {
    return wholeScopes;
  }

  void obey(Erasure erasure, ScopeId scope) {
    if (erasure.isWhole() && !erased.isWhole(scope)) {
      removal.updateRemovals(
          scope, lost -> lost.withErasure().withWhole(Optional.of(erasure.secret())));
      removal.put(Discards.record(scope));
      wholeScopes.add(scope);
    }
    for (Erasure.Entry entry : erasure.entries()) {
      DocumentName name = entry.name(scope);
      if (Erasure.isList(name)) {
        continue;
      }
      if (entry.edition().isEmpty()) {
        erase(name, entry.seen());
      } else if (erased.mark(name).equals(ERASED)) {
        erase(Erased.nextEdition(name), SeenChains.NONE);
      } else if (erased.mark(name).isEmpty()) {
        removal.put(editions.put(new NextEditions.Waiting(name, entry)));
        due.add(Erased.nextEdition(name).documentId());
      }
    }
  }

  private void erase(DocumentName first, SeenChains seen) {
    if (erased.mark(first).equals(ERASED)) {
      return;
    }
    vacated.put(first, erased.current(first));
    DocumentName name = first;
    boolean hasNext = true;
    while (hasNext) {
      DocumentName next = Erased.nextEdition(name);
      List<NextEditions.Waiting> waiting = editions.of(next.documentId());
      hasNext =
          erased.mark(name).equals(REPLACED)
              || !waiting.isEmpty()
              || due.contains(next.documentId());
      own.lose(name, waiting.isEmpty() ? seen : waiting.get(0).entry().seen());
      waiting.forEach(one -> removal.put(NextEditions.delete(one)));
      removal.setTombstone(name, ERASED);
      removal.remove(name);
      name = next;
    }
  }

  /**
   * Replaces the previous history generation with the given one, if a purge is pending and the
   * given generation has arrived.
   */
  void replaceBy(DocumentId edition) {
    List<NextEditions.Waiting> waiting = editions.of(edition);
    if (waiting.isEmpty()) {
      return;
    }
    DocumentName name = waiting.get(0).name();
    try {
      if (erased.isGone(name.scope(), name.documentId()) || replaceIfHere(waiting)) {
        waiting.forEach(one -> removal.put(NextEditions.delete(one)));
      }
    } catch (CorruptDataException e) {
      LOG.warn("{} keeps its history until it is repaired", name.documentId());
    } catch (StoreException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.error("{} keeps its history: local edits cannot be rebased", name.documentId(), e);
    }
  }

  private boolean replaceIfHere(List<NextEditions.Waiting> waiting) {
    Optional<NextEditions.Waiting> ready = waiting.stream().filter(this::hasCome).findFirst();
    ready.ifPresent(
        one -> {
          own.carryOver(one.name(), one.entry().seen(), removal);
          removal.setTombstone(one.name(), REPLACED);
          removal.remove(one.name());
          vacated.put(one.name(), one.name());
          due.add(one.name().documentId()); // the previous generation may wait for this one
        });
    return ready.isPresent();
  }

  private boolean hasCome(NextEditions.Waiting waiting) {
    DocumentId next = waiting.next().documentId();
    return erased.mark(waiting.next()).isPresent()
        || local.rows().entry(next).isPresent() && local.blocks().contains(next, waiting.block());
  }

  /**
   * Undoes the effects of an unauthorized erasure. Peers then send the documents that they still
   * have.
   */
  void undo(Erasure erasure, ScopeId scope) {
    if (erasure.isWhole() && erased.isWhole(scope)) {
      removal.updateRemovals(scope, lost -> lost.withDiscard().withWhole(Optional.empty()));
    }
    for (Erasure.Entry entry : erasure.entries()) {
      DocumentName name = entry.name(scope);
      editions.of(Erased.nextEdition(name).documentId()).stream()
          .filter(one -> one.entry().edition().equals(entry.edition()))
          .forEach(one -> removal.put(NextEditions.delete(one)));
      if (erased.mark(name).isPresent()) {
        removal.addReplacement(
            erased.current(name), name); // the current generation is no longer visible
      }
      while (erased.mark(name).isPresent()) {
        removal.setTombstone(name, Optional.empty());
        name = Erased.nextEdition(name);
      }
    }
  }

  void commit(boolean isLocal) {
    vacated.forEach((name, former) -> removal.addReplacement(erased.current(name), former));
    own.remember(removal);
    removal.commit(isLocal);
    own.tell();
  }
}
