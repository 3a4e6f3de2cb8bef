package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.sketch.internal.SketchItem;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchSet;
import dev.pleach.dag.sync.internal.DocumentState;
import dev.pleach.dag.sync.internal.StateKey;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The local documents of one or more scopes, as the set against which a sketch is decoded. Lookups
 * are cached because each id prefix is queried more than once, so an instance is valid only while
 * the documents do not change.
 */
final class LocalDocumentSet implements SketchSet {
  /** A document and the scope that contains it. */
  record ScopedDocument(SharedScope scope, DocumentState state) {}

  private final List<SharedScope> scopes;
  private final SketchKey key;
  private final StateKey states;
  private final Map<Long, List<ScopedDocument>> cache = new HashMap<>();

  LocalDocumentSet(List<SharedScope> scopes, SketchKey key, StateKey states) {
    this.scopes = scopes;
    this.key = key;
    this.states = states;
  }

  @Override
  public SketchKey key() {
    return key;
  }

  @Override
  public boolean contains(SketchItem item) {
    return find(item.first()).stream().anyMatch(local -> local.state().state8() == item.second());
  }

  /** Returns the documents whose id has the given prefix. */
  List<ScopedDocument> find(long doc8) {
    return cache.computeIfAbsent(doc8, this::lookUp);
  }

  private List<ScopedDocument> lookUp(long doc8) {
    List<ScopedDocument> found = new ArrayList<>();
    for (SharedScope scope : scopes) {
      scope.view().ifPresent(view -> collect(scope, view.documents(doc8, states), doc8, found));
    }
    return found;
  }

  private static void collect(
      SharedScope scope, Iterator<DocumentState> states, long doc8, List<ScopedDocument> found) {
    while (states.hasNext()) {
      DocumentState state = states.next();
      if (state.doc8() != doc8) {
        return;
      }
      found.add(new ScopedDocument(scope, state));
    }
  }
}
