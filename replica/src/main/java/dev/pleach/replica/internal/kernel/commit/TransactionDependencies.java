package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.kernel.commit.TransactionMarker.Dependency;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the dependencies between the blocks that are not visible yet. A block waits while a part
 * that the block refers to is missing or waiting, or while one of its parents waits. Blocks that
 * wait only for each other are therefore ready. A later transaction never delays an earlier one.
 * Not thread-safe.
 */
final class TransactionDependencies {
  /** The waiting blocks of each document, in causal order. */
  private final Map<DocumentId, Map<Cid, Node>> waiting = new HashMap<>();

  /** A position has several blocks if the author's chain has forked. */
  private final Map<ChainPosition, List<Node>> byPosition = new HashMap<>();

  /** The missing parts by their document, each with the blocks that refer to the part. */
  private final Map<DocumentId, Map<Dependency, Set<Node>>> missing = new LinkedHashMap<>();

  private final Map<DocumentId, Integer> referenceCounts = new HashMap<>();

  /** The blocks that may have become ready. */
  private final Deque<Node> candidates = new ArrayDeque<>();

  private record ChainPosition(DocumentId document, AuthorId author, long seq) {}

  /** A waiting block without its payload. */
  static final class Node {
    final Cid cid;
    final List<Cid> links;
    private final ChainPosition position;
    private final long sinceMillis;
    private final List<Node> required = new ArrayList<>(0);
    private final List<Node> dependents = new ArrayList<>(0);
    private final List<Dependency> parts = new ArrayList<>(0);
    private final List<Dependency> missing = new ArrayList<>(0);

    /** The parts that have not arrived, including those for which the block no longer waits. */
    final List<Dependency> absent = new ArrayList<>(0);

    /** The nonce of the block's marker, if the block refers to a part. */
    private long nonce;

    private boolean isRemoved;

    /** The required block that lacked a part in the last search. */
    private Node blocker = this;

    private Node(Block block, long sinceMillis) {
      this.cid = block.cid();
      this.links = block.links();
      this.position = new ChainPosition(block.document(), block.author(), block.seq());
      this.sinceMillis = sinceMillis;
    }

    DocumentId document() {
      return position.document();
    }

    AuthorId author() {
      return position.author();
    }

    private boolean isInOwnDocument(Dependency part) {
      return part.part().document().equals(document()) && !PurgeHeads.isFor(part);
    }

    private void require(Node other) {
      required.add(other);
      other.dependents.add(this);
    }
  }

  /** Adds blocks of one document, given in causal order. The blocks wait until they are taken. */
  void addBlocks(List<Block> blocks, long sinceMillis) {
    Set<Node> heads = new LinkedHashSet<>();
    List<Node> incomplete = new ArrayList<>();
    for (Block block : blocks) {
      Map<Cid, Node> nodes = waiting.computeIfAbsent(block.document(), _ -> new LinkedHashMap<>());
      Node node = new Node(block, sinceMillis);
      if (nodes.putIfAbsent(node.cid, node) == null) {
        node.links.stream().map(nodes::get).filter(Objects::nonNull).forEach(node::require);
        node.required.forEach(heads::remove);
        heads.add(node);
        byPosition.computeIfAbsent(node.position, _ -> new ArrayList<>(1)).add(node);
        candidates.add(node);
        if (block.isStub() || block.opCount() == 0) {
          incomplete.add(node);
        }
      }
    }
    // A stub needs the blocks that replaced its purged values, and a block without ops only joins
    // heads for the next block.
    for (int i = 1; i < incomplete.size(); i++) {
      incomplete.get(i - 1).require(incomplete.get(i));
    }
    if (!incomplete.isEmpty()) {
      heads.forEach(incomplete.get(incomplete.size() - 1)::require);
    }
  }

  /**
   * Records that an added block refers to a part. A waiting part must have been added before.
   *
   * @param isAwaited true if the part is absent, and is expected to arrive
   */
  void addDependency(
      DocumentId document,
      Cid block,
      long nonce,
      Dependency part,
      boolean isAbsent,
      boolean isAwaited) {
    Node node = Objects.requireNonNull(nodesOf(document).get(block));
    node.nonce = nonce;
    if (isAbsent) {
      node.absent.add(part);
    }
    addDependency(node, part, isAwaited);
  }

  private void addDependency(Node node, Dependency part, boolean isMissing) {
    DocumentId document = part.part().document();
    node.parts.add(part);
    referenceCounts.merge(document, 1, Integer::sum);
    if (!isMissing) {
      requireIfWaiting(node, part);
    } else if (missing
        .computeIfAbsent(document, _ -> new LinkedHashMap<>())
        .computeIfAbsent(part, _ -> new LinkedHashSet<>())
        .add(node)) {
      node.missing.add(part);
    }
  }

  private void requireIfWaiting(Node node, Dependency part) {
    if (PurgeHeads.isFor(part)) { // The heads of a purge may themselves wait for a transaction.
      Map<Cid, Node> heads = new LinkedHashMap<>(nodesOf(node.document()));
      nodesOf(node.document()).values().forEach(one -> one.links.forEach(heads::remove));
      heads.values().forEach(node::require);
    }
    var position = new ChainPosition(part.part().document(), part.author(), part.part().seq());
    byPosition.getOrDefault(position, List.of()).forEach(node::require);
  }

  private Map<Cid, Node> nodesOf(DocumentId document) {
    return waiting.getOrDefault(document, Map.of());
  }

  private Map<Dependency, Set<Node>> missingIn(DocumentId document) {
    return missing.getOrDefault(document, Map.of());
  }

  /** Returns the waiting blocks of a document. The set is valid until the next change. */
  Set<Cid> blocksOf(DocumentId document) {
    return nodesOf(document).keySet();
  }

  boolean contains(DocumentId document, AuthorId author, long seq) {
    return byPosition.containsKey(new ChainPosition(document, author, seq));
  }

  /** Returns the time since which the first block of a document waits, if a block waits. */
  Optional<Long> sinceMillis(DocumentId document) {
    return nodesOf(document).values().stream().findFirst().map(node -> node.sinceMillis);
  }

  boolean isReferenced(DocumentId document) {
    return referenceCounts.containsKey(document);
  }

  Set<Dependency> referencedParts() {
    Set<Dependency> parts = new HashSet<>();
    waiting.values().forEach(nodes -> nodes.values().forEach(node -> parts.addAll(node.parts)));
    return parts;
  }

  boolean isMissing(Dependency part) {
    return missingIn(part.part().document()).containsKey(part);
  }

  /** Returns the nonces of the transactions that lack a part of another document. */
  List<Long> noncesAwaiting(Dependency part) {
    return missingIn(part.part().document()).getOrDefault(part, Set.of()).stream()
        .filter(node -> !node.isInOwnDocument(part))
        .map(node -> node.nonce)
        .toList();
  }

  List<Dependency> missingParts() {
    return missing.values().stream().flatMap(parts -> parts.keySet().stream()).toList();
  }

  /** Returns the missing parts that the blocks of a document refer to. */
  List<Dependency> missingPartsOf(DocumentId document) {
    return nodesOf(document).values().stream().flatMap(node -> node.missing.stream()).toList();
  }

  /** Returns the missing parts that would be in a document. */
  List<Dependency> missingPartsIn(DocumentId document) {
    return List.copyOf(missingIn(document).keySet());
  }

  /** Returns the documents that wait for a document, directly or through other documents. */
  Set<DocumentId> waitingFor(DocumentId document) {
    Deque<Node> next = new ArrayDeque<>();
    missingIn(document).values().forEach(next::addAll);
    nodesOf(document)
        .values()
        .forEach(
            node ->
                node.dependents.stream()
                    .filter(other -> !other.document().equals(document))
                    .forEach(next::add));
    Set<Node> visited = new HashSet<>();
    Set<DocumentId> found = new LinkedHashSet<>();
    while (!next.isEmpty()) {
      Node node = next.remove();
      if (!node.isRemoved && visited.add(node)) {
        found.add(node.document());
        next.addAll(node.dependents);
      }
    }
    return found;
  }

  /** Records that a part has arrived. */
  void onArrived(Dependency part) {
    missingIn(part.part().document())
        .getOrDefault(part, Set.of())
        .forEach(node -> node.absent.remove(part));
    resolve(part);
  }

  /** Records that a part has arrived or is no longer expected. */
  void resolve(Dependency part) {
    replace(part, List.of(), (_, _) -> false);
  }

  /** Makes the blocks that lack a part depend on other parts instead. */
  void replace(Dependency part, List<Dependency> others, BiPredicate<Dependency, Long> isMissing) {
    for (Node node : List.copyOf(missingIn(part.part().document()).getOrDefault(part, Set.of()))) {
      removeMissing(node, part);
      requireIfWaiting(node, part);
      others.forEach(other -> addDependency(node, other, isMissing.test(other, node.nonce)));
    }
  }

  /**
   * Returns the blocks of the large edits in a document that lack their last block. An edit on top
   * of which somebody has written is omitted, because that write would stay hidden too.
   */
  Set<Node> incompleteEdits(DocumentId document) {
    Map<Cid, Node> nodes = nodesOf(document);
    Set<Node> found = new HashSet<>();
    for (Node last : nodes.values()) {
      if (last.missing.stream().anyMatch(last::isInOwnDocument)) {
        Map<Cid, Node> edit = new HashMap<>();
        for (Node node = last; node != null; node = continuedPredecessor(node)) {
          edit.put(node.cid, node);
        }
        if (nodes.values().stream()
            .filter(other -> !edit.containsKey(other.cid))
            .noneMatch(other -> other.links.stream().anyMatch(edit::containsKey))) {
          found.addAll(edit.values());
        }
      }
    }
    return found;
  }

  /** Returns the waiting block whose edit a block continues, if there is one. */
  private @Nullable Node continuedPredecessor(Node node) {
    return node.links.stream()
        .map(nodesOf(node.document())::get)
        .filter(other -> other != null && other.author().equals(node.author()))
        .filter(other -> other.parts.stream().anyMatch(other::isInOwnDocument))
        .findFirst()
        .orElse(null);
  }

  /**
   * Ignores the missing parts that the blocks of a document refer to, except in incomplete edits.
   */
  void clearMissing(DocumentId document) {
    Set<Node> kept = incompleteEdits(document);
    nodesOf(document).values().stream()
        .filter(node -> !kept.contains(node))
        .forEach(this::clearMissing);
  }

  private void clearMissing(Node node) {
    List.copyOf(node.missing).forEach(part -> removeMissing(node, part));
  }

  private void removeMissing(Node node, Dependency part) {
    Map<Dependency, Set<Node>> parts = missingIn(part.part().document());
    parts.computeIfPresent(
        part, (_, nodes) -> nodes.remove(node) && nodes.isEmpty() ? null : nodes);
    if (parts.isEmpty()) {
      missing.remove(part.part().document());
    }
    node.missing.remove(part);
    candidates.add(node);
  }

  /** Removes and returns the blocks that need not wait. */
  List<Node> takeReady() {
    List<Node> ready = new ArrayList<>();
    while (!candidates.isEmpty()) {
      Node first = candidates.remove();
      if (!first.isRemoved) {
        Set<Node> complete = reachableIfComplete(first);
        complete.forEach(this::remove);
        ready.addAll(complete);
      }
    }
    return ready;
  }

  /**
   * Removes and returns the first blocks of documents, whatever the blocks wait for.
   *
   * @param isOver tests the start of a block's wait; the first block that fails the test stays,
   *     with the later blocks of its document
   * @param kept the blocks that stay in any case
   */
  List<Node> takeFirst(List<DocumentId> documents, Predicate<Long> isOver, Set<Node> kept) {
    List<Node> taken = new ArrayList<>();
    for (DocumentId document : documents) {
      for (Node node : List.copyOf(nodesOf(document).values())) {
        if (!isOver.test(node.sinceMillis)) {
          break;
        }
        if (!kept.contains(node)) {
          remove(node);
          taken.add(node);
        }
      }
    }
    if (!taken.isEmpty()) { // The path to a blocker may have led through a removed block.
      waiting.values().forEach(nodes -> nodes.values().forEach(node -> node.blocker = node));
    }
    return taken;
  }

  /**
   * Returns a block and all waiting blocks that the block requires, or an empty set if one of the
   * blocks lacks a part.
   */
  private static Set<Node> reachableIfComplete(Node first) {
    Map<Node, Node> reachedFrom = new LinkedHashMap<>(Map.of(first, first));
    Deque<Node> next = new ArrayDeque<>(List.of(first));
    while (!next.isEmpty()) {
      Node current = next.remove();
      Node blocker = current.missing.isEmpty() ? current.blocker : current;
      if (!blocker.missing.isEmpty()) {
        while (!current.equals(first)) { // Later searches can stop at this path.
          current = Objects.requireNonNull(reachedFrom.get(current));
          current.blocker = blocker;
        }
        return Set.of();
      }
      for (Node other : current.required) {
        if (!other.isRemoved && reachedFrom.putIfAbsent(other, current) == null) {
          next.add(other);
        }
      }
    }
    return reachedFrom.keySet();
  }

  private void remove(Node node) {
    node.isRemoved = true;
    clearMissing(node);
    waiting.computeIfPresent(
        node.document(),
        (_, nodes) -> nodes.remove(node.cid) != null && nodes.isEmpty() ? null : nodes);
    byPosition.computeIfPresent(
        node.position, (_, nodes) -> nodes.remove(node) && nodes.isEmpty() ? null : nodes);
    node.parts.forEach(
        part ->
            referenceCounts.computeIfPresent(
                part.part().document(), (_, count) -> count == 1 ? null : count - 1));
    candidates.addAll(node.dependents);
    // A waiting block may still refer to this block, and must not retain all earlier blocks.
    node.dependents.clear();
    node.required.clear();
    node.blocker = node;
  }
}
