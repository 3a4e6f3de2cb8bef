package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.DocumentState;
import dev.pleach.port.PeerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Caches the subsets of closed connections in memory. A subscriber syncs the evicted documents that
 * it has written, which no filter finds. Without the cache, each connection would list all these
 * documents to the serving peer again. Must be used only on the engine thread.
 */
final class FormerSubsets {
  /**
   * Larger subsets are not cached. Their searches cost more than the list of the evicted documents.
   */
  private static final int SUBSET_DOCUMENTS_MAX = 4_096;

  /** Limits the cache to about 8 MB. */
  private static final int DOCUMENTS_MAX = 32_768;

  private record Key(ScopeId scope, PeerId peer) {}

  /** The documents of each subset, the oldest subset first. */
  private final Map<Key, List<DocumentId>> subsets = new LinkedHashMap<>();

  /** The states of the documents that have not changed since their subset was closed. */
  private final Map<ScopeId, Map<DocumentId, DocumentState>> states = new HashMap<>();

  private int documents;

  void put(ScopeId scope, PeerId peer, Collection<DocumentState> subset) {
    if (subset.isEmpty() || subset.size() > SUBSET_DOCUMENTS_MAX) {
      return;
    }
    Key key = new Key(scope, peer);
    remove(key);
    while (documents + subset.size() > DOCUMENTS_MAX) {
      remove(subsets.keySet().iterator().next());
    }
    subsets.put(key, subset.stream().map(DocumentState::document).toList());
    documents += subset.size();
    Map<DocumentId, DocumentState> known = states.computeIfAbsent(scope, _ -> new HashMap<>());
    subset.forEach(state -> known.put(state.document(), state));
  }

  /**
   * Removes a subset from the cache, and passes on its documents.
   *
   * @param changed receives the documents whose state is not cached
   */
  void take(
      ScopeId scope, PeerId peer, Consumer<DocumentState> unchanged, Consumer<DocumentId> changed) {
    Key key = new Key(scope, peer);
    Map<DocumentId, DocumentState> known = states.getOrDefault(scope, Map.of());
    for (DocumentId document : subsets.getOrDefault(key, List.of())) {
      DocumentState state = known.get(document);
      if (state == null) {
        changed.accept(document);
      } else {
        unchanged.accept(state);
      }
    }
    remove(key);
  }

  void invalidate(ScopeId scope, DocumentId document) {
    states.computeIfPresent(
        scope, (_, known) -> known.remove(document) != null && known.isEmpty() ? null : known);
  }

  void removeAll(ScopeId scope) {
    subsets.keySet().stream()
        .filter(key -> key.scope().equals(scope))
        .toList()
        .forEach(this::remove);
  }

  /** Another subset with one of the documents reads the state from the store again. */
  private void remove(Key key) {
    List<DocumentId> removed = subsets.remove(key);
    if (removed != null) {
      documents -= removed.size();
      removed.forEach(document -> invalidate(key.scope(), document));
    }
  }
}
