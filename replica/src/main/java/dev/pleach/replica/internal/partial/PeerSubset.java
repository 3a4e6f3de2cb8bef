package dev.pleach.replica.internal.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.FilterEvaluator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The documents of a scope that this device lists to one peer: the documents that the peer wants,
 * and the documents that the peer is found to have. The peer therefore also receives the update
 * with which a document stops matching. A document leaves the subset when the peer neither has nor
 * wants the document, or when the document stops matching a peer filter. Must be used only on the
 * engine thread.
 */
final class PeerSubset extends SubsetView {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSubset.class);
  private static final int DOCUMENTS_PER_STEP = 256;

  private final ServedScope scope;
  private final DocumentMatcher matcher;
  private final SessionChannel channel;
  private final Runnable onReady;

  /** The peer wants a document if each of these interests selects the document. */
  private List<Interest> interests = List.of();

  /** The interests that are peer filters. */
  private List<Interest> peerFilters = List.of();

  /** The documents outside a peer filter, which are listed only because the peer lists them. */
  private final Set<DocumentId> outsidePeerFilter = new HashSet<>();

  private final Set<Long> idPrefixes = new HashSet<>();
  private final Map<Value.ByteString, FilterEvaluator.CompiledFilter> compiled =
      new LinkedHashMap<>();
  private final Set<Long> unsearchedIds = new LinkedHashSet<>();
  private final Map<Value.ByteString, Iterator<Optional<DocumentId>>> searches =
      new LinkedHashMap<>();

  /**
   * The documents of new ids. They are pushed, because a write may wait and comparisons are
   * rate-limited.
   */
  private final Deque<DocumentId> fetched = new ArrayDeque<>();

  private Optional<Coverage> failure = Optional.empty();
  private boolean needsCompilation;
  private boolean isReady;
  private boolean wasReady;

  /**
   * Creates an empty subset.
   *
   * @param onReady called each time when all searches have ended
   */
  PeerSubset(ServedScope scope, DocumentMatcher matcher, SessionChannel channel, Runnable onReady) {
    super(scope.whole());
    this.scope = scope;
    this.matcher = matcher;
    this.channel = channel;
    this.onReady = onReady;
  }

  SessionChannel channel() {
    return channel;
  }

  List<Interest> interests() {
    return interests;
  }

  /**
   * Returns true if the subset contains all wanted documents, unless {@link #status} says
   * otherwise.
   */
  boolean isReady() {
    return isReady;
  }

  /** Returns true once the first searches have ended. */
  boolean wasReady() {
    return wasReady;
  }

  boolean hasFailed() {
    return failure.isPresent();
  }

  void setPeerFilters(List<Interest> filters) {
    peerFilters = filters;
  }

  private boolean isOutsidePeerFilter(DocumentId document) {
    return !peerFilters.isEmpty()
        && matcher.purgeTarget(document).isEmpty()
        && peerFilters.stream()
            .anyMatch(
                filter ->
                    compiled.keySet().containsAll(filter.filters())
                        && !matcher.matches(filter, compiled, document));
  }

  /**
   * Removes a changed document that is outside a peer filter. Returns false if the document was
   * outside before the change too.
   */
  boolean applyPeerFilters(DocumentId document) {
    boolean wasOutside = outsidePeerFilter.remove(document);
    if (!isOutsidePeerFilter(document)) {
      return true;
    }
    excludeOne(document);
    matcher.purgeRecords(id(), document).forEach(this::excludeOne);
    return !wasOutside;
  }

  Coverage status() {
    return failure.orElse(scope.hasAllDocuments() ? Coverage.COMPLETE : Coverage.PEER_INCOMPLETE);
  }

  /** Replaces the interests, and starts the searches for the filters and ids that are new. */
  void select(List<Interest> next) {
    interests = next;
    Set<Long> nextIds = new LinkedHashSet<>();
    next.forEach(interest -> nextIds.addAll(interest.idPrefixes()));
    for (long id : List.copyOf(idPrefixes)) {
      if (!nextIds.remove(id)) {
        idPrefixes.remove(id);
        unsearchedIds.remove(id);
        scope.byIdPrefix().remove(id, this);
      }
    }
    nextIds.forEach(id -> scope.byIdPrefix().put(id, this));
    idPrefixes.addAll(nextIds);
    unsearchedIds.addAll(nextIds);
    removeFilters(
        filter -> next.stream().noneMatch(interest -> interest.filters().contains(filter)));
    failure = Optional.empty();
    needsCompilation = true;
    schedule();
  }

  /** Compiles and searches all filters again, because the evaluator is being replaced. */
  void resetFilters() {
    removeFilters(any -> true);
    select(interests);
  }

  private void schedule() {
    isReady = false;
    scope.schedule(this);
  }

  private void removeFilters(Predicate<Value.ByteString> isObsolete) {
    for (Value.ByteString filter : compiled.keySet().stream().filter(isObsolete).toList()) {
      scope.removeFilter(Objects.requireNonNull(compiled.remove(filter)));
      searches.remove(filter);
    }
  }

  /** Continues the searches, and returns true if work remains. */
  boolean step() {
    try {
      if (needsCompilation) {
        needsCompilation = false;
        interests.forEach(interest -> interest.filters().forEach(this::compile));
      }
      for (int i = 0; i < DOCUMENTS_PER_STEP && isSearching(); i++) {
        searchNext();
      }
    } catch (RuntimeException e) {
      LOG.warn("the subscriptions of {} cannot be served now: {}", channel.peer(), e.toString());
      fail(Coverage.PEER_CANNOT_FILTER);
    }
    if (isSearching()) {
      return true;
    }
    while (!fetched.isEmpty()) {
      channel.pushDocument(id(), fetched.remove());
    }
    isReady = true;
    wasReady = true;
    onReady.run();
    return false;
  }

  private void compile(Value.ByteString filter) {
    if (!compiled.containsKey(filter)) {
      Optional<FilterEvaluator.CompiledFilter> added = scope.addFilter(filter, this);
      if (added.isPresent()) {
        compiled.put(filter, added.get());
        searches.put(filter, added.get().search());
      } else {
        failure = Optional.of(Coverage.PEER_CANNOT_FILTER);
      }
    }
  }

  private boolean isSearching() {
    return !unsearchedIds.isEmpty() || !searches.isEmpty();
  }

  private void searchNext() {
    if (!unsearchedIds.isEmpty()) {
      Long idPrefix = unsearchedIds.iterator().next();
      for (DocumentId document : scope.whole().named(idPrefix)) {
        List<DocumentId> added = include(document);
        if (wasReady && fetched.size() < DOCUMENTS_PER_STEP) {
          fetched.addAll(added);
        }
      }
      unsearchedIds.remove(idPrefix);
      return;
    }
    var search = searches.entrySet().iterator().next();
    if (!search.getValue().hasNext()) {
      searches.remove(search.getKey());
    } else if (scope.isFull()) {
      fail(Coverage.TOO_MANY_DOCUMENTS);
    } else {
      search.getValue().next().ifPresent(this::include);
    }
  }

  /** Stops serving new documents until the peer asks again, and tells the peer the reason. */
  void fail(Coverage reason) {
    List<Interest> current = interests;
    clear();
    interests = current;
    needsCompilation = false;
    failure = Optional.of(reason);
  }

  /** Removes all interests and documents. Comparisons add the peer's documents again. */
  void clear() {
    select(List.of());
    ids().forEach(this::excludeOne);
  }

  /** Adds a stored document after its purge records, and returns the documents that were added. */
  List<DocumentId> include(DocumentId document) {
    if (contains(document)) {
      return List.of();
    }
    List<DocumentId> added = new ArrayList<>(matcher.purgeRecords(id(), document));
    added.add(document);
    added.removeIf(one -> scope.stateOf(one).filter(this::put).isEmpty());
    added.forEach(one -> scope.onIncluded(one, this));
    if (added.contains(document) && isOutsidePeerFilter(document)) {
      outsidePeerFilter.add(document);
    }
    return added;
  }

  void excludeOne(DocumentId document) {
    if (remove(document)) {
      outsidePeerFilter.remove(document);
      scope.onExcluded(document, this);
    }
  }

  boolean isWanted(DocumentId document) {
    return matcher
        .purgeTarget(document)
        .map(this::contains)
        .orElseGet(
            () ->
                interests.stream()
                    .allMatch(interest -> matcher.matches(interest, compiled, document)));
  }

  @Override
  public boolean addIfStored(long doc8) {
    long before = documentCount();
    if (!scope.isOverfull()) {
      scope.whole().named(doc8).forEach(this::include);
    }
    return documentCount() > before;
  }

  @Override
  public boolean removeIfUnwanted(DocumentId document) {
    if (isWanted(document)) {
      return false;
    }
    excludeOne(document);
    matcher.purgeRecords(id(), document).forEach(this::excludeOne);
    return true;
  }
}
