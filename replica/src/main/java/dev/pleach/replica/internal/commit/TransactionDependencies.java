package dev.pleach.replica.internal.commit;

import dev.pleach.dag.DocumentId;
import dev.pleach.replica.internal.commit.TransactionMarker.Dependency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the dependencies between documents that have parts of incomplete transactions. A document
 * waits while a part that it refers to is missing, or while a document that it refers to waits.
 * Documents that wait only for each other are therefore ready. Not thread-safe.
 */
final class TransactionDependencies {
  private final Map<DocumentId, Node> waiting = new HashMap<>();
  private final Map<DocumentId, Set<DocumentId>> referencedBy = new HashMap<>();

  private static final class Node {
    final Set<DocumentId> referenced = new LinkedHashSet<>();
    final Map<DocumentId, List<Dependency>> missing = new HashMap<>();
  }

  /**
   * Records that a document refers to another document. The caller must then pass the document to
   * {@link #takeReady}.
   */
  void add(DocumentId document, Dependency dependency, boolean isMissing) {
    DocumentId other = dependency.part().document();
    Node node = waiting.computeIfAbsent(document, any -> new Node());
    node.referenced.add(other);
    referencedBy.computeIfAbsent(other, any -> new LinkedHashSet<>()).add(document);
    if (isMissing) {
      node.missing.computeIfAbsent(other, any -> new ArrayList<>()).add(dependency);
    }
  }

  boolean contains(DocumentId document) {
    return waiting.containsKey(document);
  }

  /** Returns the documents that wait for a document, directly or through other documents. */
  Set<DocumentId> waitingFor(DocumentId document) {
    Set<DocumentId> found = new LinkedHashSet<>();
    Deque<DocumentId> next = new ArrayDeque<>(List.of(document));
    while (!next.isEmpty()) {
      for (DocumentId referrer : referencedBy.getOrDefault(next.remove(), Set.of())) {
        if (found.add(referrer)) {
          next.add(referrer);
        }
      }
    }
    return found;
  }

  /** Returns the missing parts that a document refers to. */
  List<Dependency> missing(DocumentId document) {
    Node node = waiting.get(document);
    return node == null ? List.of() : node.missing.values().stream().flatMap(List::stream).toList();
  }

  /** Ignores the missing parts of a document. The caller must then call {@link #takeReady}. */
  void clearMissing(DocumentId document) {
    Optional.ofNullable(waiting.get(document)).ifPresent(node -> node.missing.clear());
  }

  /** Returns the documents that lack a part. */
  List<DocumentId> lacking(Dependency dependency) {
    DocumentId other = dependency.part().document();
    return referencedBy.getOrDefault(other, Set.of()).stream()
        .filter(
            one ->
                Objects.requireNonNull(waiting.get(one))
                    .missing
                    .getOrDefault(other, List.of())
                    .contains(dependency))
        .toList();
  }

  Set<DocumentId> referencedDocuments() {
    return referencedBy.keySet();
  }

  /**
   * Checks again which parts are missing from a changed document. Returns the documents that refer
   * to the changed document.
   */
  List<DocumentId> onDocumentChanged(DocumentId document, Predicate<Dependency> isMissing) {
    List<DocumentId> referrers = List.copyOf(referencedBy.getOrDefault(document, Set.of()));
    for (DocumentId referrer : referrers) {
      Objects.requireNonNull(waiting.get(referrer))
          .missing
          .computeIfPresent(
              document,
              (key, dependencies) -> {
                dependencies.removeIf(isMissing.negate());
                return dependencies.isEmpty() ? null : dependencies;
              });
    }
    return referrers;
  }

  /**
   * Removes and returns those of the given documents that need not wait, and all documents that
   * waited only for them.
   */
  Set<DocumentId> takeReady(Collection<DocumentId> changed) {
    Set<DocumentId> ready = new LinkedHashSet<>();
    Set<DocumentId> blocked = new HashSet<>();
    Deque<DocumentId> next = new ArrayDeque<>(changed);
    while (!next.isEmpty()) {
      DocumentId first = next.remove();
      for (DocumentId document :
          contains(first) ? reachableIfComplete(first, blocked) : Set.<DocumentId>of()) {
        ready.add(document);
        next.addAll(remove(document));
      }
    }
    return ready;
  }

  /**
   * Returns all waiting documents that are reachable from a document, or an empty set if one of
   * them lacks a part.
   */
  private Set<DocumentId> reachableIfComplete(DocumentId first, Set<DocumentId> blocked) {
    Map<DocumentId, DocumentId> reachedFrom = new LinkedHashMap<>(Map.of(first, first));
    Deque<DocumentId> next = new ArrayDeque<>(List.of(first));
    while (!next.isEmpty()) {
      DocumentId current = next.remove();
      Node node = Objects.requireNonNull(waiting.get(current));
      if (!node.missing.isEmpty() || blocked.contains(current)) {
        do {
          current = Objects.requireNonNull(reachedFrom.get(current));
        } while (blocked.add(current)); // Later searches can stop at this path.
        return Set.of();
      }
      for (DocumentId other : node.referenced) {
        if (contains(other) && reachedFrom.putIfAbsent(other, current) == null) {
          next.add(other);
        }
      }
    }
    return reachedFrom.keySet();
  }

  /** Removes a document, and returns the documents that refer to it. */
  List<DocumentId> remove(DocumentId document) {
    Node removed = waiting.remove(document);
    for (DocumentId other : removed == null ? Set.<DocumentId>of() : removed.referenced) {
      referencedBy.computeIfPresent(
          other,
          (key, referrers) -> referrers.remove(document) && referrers.isEmpty() ? null : referrers);
    }
    return List.copyOf(referencedBy.getOrDefault(document, Set.of()));
  }
}
