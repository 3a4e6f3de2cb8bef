package dev.pleach.replica;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.erasure.Eraser;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Takes documents away for good, here and at everybody who hears of it. An erased name holds
 * nothing for ever: no peer, storage, archive or backup brings its blocks back.
 *
 * <p>Erasures stand in the <i>erasure list</i> of a scope, a document that is synced like any other
 * and never sealed, so relays obey it too. A list may speak of every scope of the same policy; so
 * one serves a whole database, also where a device has joined only a part. In a closed database it
 * takes an admin, and an erasure counts as long as the other writes of its author do.
 *
 * <p>The key of an erased document may be used again, and a document whose history is forgotten
 * goes on: both have another name then ({@link #current}). Edits and {@link DocumentHandle}s are
 * given the name that the key had at first, and follow. Listeners are told of a document that has
 * gone as a change to nothing, without heads, and of one that stands in its place as a change from
 * what that showed; {@link Replica#changes} names both.
 *
 * <p>For any number of threads. Stages complete on the engine's lane, once the documents have left
 * the store; its files are rid of them by {@link dev.pleach.port.Store#compact}. They fail with
 * {@link NotAllowedException}, {@link UnknownScopeException} or {@link
 * dev.pleach.port.StoreException}. Many documents are erased in several commits.
 */
public final class Erasures {
  private final EngineExecutor lane;
  private final Engine engine;
  private final Erased erased;

  Erasures(EngineExecutor lane, Engine engine) {
    this.lane = lane;
    this.engine = engine;
    this.erased = engine.localStore().erased();
  }

  /**
   * Erases documents, also those that have not come here yet. Edits that others have made to them
   * meanwhile go too, and these devices are told ({@link #lostEdits}).
   *
   * @param list the scope in whose list it is written; joined here
   * @param scope the scope of the documents
   * @param names the names that their keys had at first
   * @return how many of them were here
   */
  public CompletionStage<Integer> erase(
      ScopeId list, ScopeMembership scope, List<DocumentName> names) {
    names.forEach(name -> requireIn(scope, name));
    return inParts(
        List.copyOf(new LinkedHashSet<>(names)), part -> eraser(list, scope).erase(part));
  }

  /**
   * Forgets all that documents were before: what each shows now is written as its next edition,
   * which replaces it on every device as soon as it is there. A device with edits that this one has
   * not seen writes them again into that edition. Of an open conflict the value that shows is kept;
   * see {@link dev.pleach.crdt.Transcript#writeOnce} for the rest.
   *
   * @param documents documents of containers, by the names that their keys had at first, each once;
   *     with an edit that is made in the next edition, in the same commit
   * @return how many were replaced: none that is not here or shows nothing
   */
  public CompletionStage<Integer> forgetHistory(
      ScopeId list, ScopeMembership scope, List<DocumentEdit> documents) {
    documents.forEach(edit -> requireIn(scope, edit.name()));
    return inParts(List.copyOf(documents), part -> eraser(list, scope).forget(part));
  }

  /**
   * Erases all that a scope has or will ever have: everybody leaves it, and joining it does
   * nothing.
   *
   * @param list another scope, in whose list it is written
   * @param along documents of that one which are erased in the same commit
   */
  public CompletionStage<Void> eraseScope(
      ScopeId list, ScopeMembership scope, List<DocumentName> along) {
    if (scope.scopeId().equals(list)) {
      throw new IllegalArgumentException(
          "scope " + list + " cannot carry its own erasure, since nobody syncs it afterwards");
    }
    List<DocumentName> names = List.copyOf(along);
    return lane.call(
            () -> {
              names.forEach(name -> requireIn(engine.scopes().require(list), name));
              eraser(list, scope).eraseWhole(names);
              return engine.erasures().done();
            })
        .thenCompose(done -> done);
  }

  private static void requireIn(ScopeMembership scope, DocumentName name) {
    if (!name.scope().equals(scope.scopeId())) {
      throw new IllegalArgumentException(
          "document " + name.documentId() + " is not in scope " + scope.scopeId());
    }
  }

  private Eraser eraser(ScopeId list, ScopeMembership scope) {
    return engine.newEraser(list, scope);
  }

  /** Each part is obeyed before the next is written, and others have their turns in between. */
  private <T> CompletionStage<Integer> inParts(List<T> all, Function<List<T>, Integer> write) {
    CompletionStage<Integer> count = lane.call(() -> 0); // behind the edits that wait
    for (int from = 0; from < all.size(); from += Eraser.DOCUMENTS_MAX) {
      List<T> part = all.subList(from, Math.min(all.size(), from + Eraser.DOCUMENTS_MAX));
      count =
          count
              .thenCompose(before -> lane.call(() -> before + write.apply(part)))
              .thenCompose(sum -> obeyed().thenApply(done -> sum));
    }
    return count;
  }

  /** Completes once all erasures that are here are obeyed, as far as they can be. */
  public CompletionStage<Void> obeyed() {
    return lane.call(() -> engine.erasures().done()).thenCompose(done -> done);
  }

  /**
   * Returns the name that holds the document of a key now. Reads the store on the caller's thread,
   * if anything of the scope was ever erased.
   *
   * @param first the name that the key had at first
   */
  public DocumentName current(DocumentName first) {
    return erased.current(first);
  }

  /** Returns how often the document of a key was erased; reads as {@link #current} does. */
  public int timesErased(DocumentName first) {
    int times = 0;
    DocumentName life = erased.life(first);
    for (DocumentName at = first; !at.equals(life); at = Erased.nextLife(at)) {
      times++;
    }
    return times;
  }

  /**
   * Returns the replacement documents that this replica waits for. A peer has announced each with
   * {@link #forgetHistory}, and the former document stays visible until its replacement arrives.
   */
  public CompletionStage<List<DocumentId>> awaitedEditions() {
    return lane.call(() -> engine.erasures().awaitedEditions());
  }

  /** Returns the last 100 documents with which edits of this device were erased, oldest first. */
  public CompletionStage<List<LostEdits>> lostEdits() {
    return lane.call(() -> engine.erasures().ownEdits().lost());
  }

  /**
   * Tells of such edits from now on.
   *
   * @param listener called on the engine's lane; must return soon
   */
  public Subscription onLostEdits(Consumer<LostEdits> listener) {
    return engine.erasures().ownEdits().listen(listener);
  }

  /**
   * Returns the connected peers that keep what was erased: their release knows no erasures. They
   * pass them on, and obey them once they are updated.
   */
  public CompletionStage<List<PeerId>> peersThatKeep() {
    return lane.call(() -> engine.links().keepingErased());
  }
}
