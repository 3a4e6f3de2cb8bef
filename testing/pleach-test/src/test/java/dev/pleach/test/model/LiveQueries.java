package dev.pleach.test.model;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Patch;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.ResultChange;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.WatchStart;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DocumentChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Observes one collection with a watch and a live list, and compares both with their queries. */
final class LiveQueries {
  private static final Filter FILTER = Filter.lte("rank", 3);

  private final Run run;
  private final Peer peer;
  private final Collection collection;
  private final Map<Value, Document> watched = new HashMap<>();
  private final Map<DocumentId, DocumentSnapshot> states = new HashMap<>();
  private final List<String> wrongChanges = new ArrayList<>();
  private final List<Document> list = new ArrayList<>();

  /** The texts that the patches of {@link Collection#watchText} have built, by {@code _id}. */
  private final Map<Value, StringBuilder> texts = new LinkedHashMap<>();

  /**
   * The conflicts as last read, or empty if {@link Collection#watchConflicts} has reported a change
   * since.
   */
  private Optional<Set<Conflict>> conflicts = Optional.empty();

  private LiveQueries(Run run, Peer peer, Collection collection) {
    this.run = run;
    this.peer = peer;
    this.collection = collection;
  }

  /**
   * Opens the queries of new collections, and removes the queries of dropped or erased collections.
   */
  static void openMissing(Run run, Peer peer) {
    peer.liveQueries.values().removeIf(LiveQueries::hasEnded);
    peer.liveQueries.values().forEach(LiveQueries::checkChanges);
    for (String name : peer.database().localCollections()) {
      if (!peer.liveQueries.containsKey(name)) {
        LiveQueries queries = new LiveQueries(run, peer, peer.database().collection(name));
        queries.collection.watch(FILTER, WatchStart.EXISTING, queries::changed);
        queries.listQuery().watch(queries::listChanged);
        if (run.has(Feature.OPERATORS)) {
          queries.collection.watchConflicts(() -> queries.conflicts = Optional.empty());
        }
        peer.liveQueries.put(name, queries);
        queries.subscribe(peer.database().scope(name).scopeId());
      }
    }
    if (run.has(Feature.TEXTS)) {
      List.copyOf(peer.liveQueries.values()).forEach(LiveQueries::watchNewTexts);
    }
  }

  private void watchNewTexts() {
    for (Document document : collection.find().limit(8).toList()) {
      Value id = document.id().orElseThrow();
      StringBuilder text = new StringBuilder();
      if (texts.putIfAbsent(id, text) == null) {
        peer.textWatches.add(
            collection.watchText(
                id, "text", event -> event.patches().forEach(patch -> apply(patch, text))));
      }
    }
  }

  /** Returns true if a text watch keeps a document on a subscriber. */
  static boolean watchesText(Peer peer, String collection, Value id) {
    LiveQueries queries = peer.liveQueries.get(collection);
    return queries != null && queries.texts.containsKey(id);
  }

  /** Lets a subscriber evict the documents of the watched texts. */
  static void closeTextWatches(Peer peer) {
    peer.textWatches.forEach(Watch::close);
    peer.textWatches.clear();
    peer.liveQueries.values().forEach(queries -> queries.texts.clear());
  }

  private static void apply(Patch patch, StringBuilder text) {
    if (patch instanceof Patch.SpliceText splice) {
      text.replace(splice.index(), splice.end(), splice.inserted());
    }
  }

  private void checkText(Value id, StringBuilder text) {
    String stored = collection.findById(id).flatMap(document -> document.text("text")).orElse("");
    require(
        stored.contentEquals(text),
        Invariant.LIVE_EQUALS_QUERY,
        () -> "the text watch of " + peer + " has '" + text + "' instead of '" + stored + "'");
  }

  private void subscribe(ScopeId scope) {
    var _ = peer.device.pleach().replica().subscribe(scope, states::put, this::stateChanged);
  }

  /**
   * Checks the replica's own events, because a watch takes the earlier state of a small document
   * from its row.
   */
  private void stateChanged(DocumentChange change) {
    Optional<Value> last = content(states.put(change.document(), change.after()));
    Optional<Value> before = content(change.before());
    if (!last.equals(before) && change.cause() != ChangeCause.REPLACED) {
      wrongChanges.add(peer + " had " + last + ", and gets " + change.cause() + " from " + before);
    }
    if ((change.cause() == ChangeCause.COMMITTED || change.cause() == ChangeCause.RELEASED)
        && !run.isPrivate()
        && !run.mayPurge()) {
      checkFormerVersion(change, before);
    }
  }

  /**
   * A watch that is far behind merges the earlier state of a commit again from the history. Only a
   * purge or a change of rights may alter the result.
   */
  private void checkFormerVersion(DocumentChange change, Optional<Value> before) {
    Optional<Value> merged =
        peer.device
            .pleach()
            .replica()
            .internal()
            .readOnLane(change.document(), change.headsBefore())
            .flatMap(LiveQueries::content);
    if (!merged.equals(before)) {
      wrongChanges.add(peer + " merges the earlier state " + before + " again as " + merged);
    }
  }

  /**
   * Only the events of an open collection count, because discarding a whole collection has no
   * events.
   */
  private void checkChanges() {
    wrongChanges.stream()
        .limit(1)
        .forEach(message -> run.fail(Invariant.EVENT_SEQUENCE, Optional.empty(), message));
  }

  private static Optional<Value> content(DocumentSnapshot state) {
    return Optional.ofNullable(state)
        .filter(DocumentSnapshot::exists)
        .map(DocumentSnapshot::toValue);
  }

  private boolean hasEnded() {
    try {
      collection.countDocuments();
      return false;
    } catch (UnknownCollectionException e) {
      return true;
    }
  }

  private Find listQuery() {
    return collection.find(FILTER).sort(Sort.descending("sum")).limit(1);
  }

  private void changed(ChangeEvent event) {
    Optional<Document> last = Optional.ofNullable(watched.get(event.id()));
    require(
        event.before().equals(last),
        Invariant.EVENT_SEQUENCE,
        () -> peer + " had " + last + ", and gets " + event);
    watched.compute(event.id(), (id, old) -> event.after().orElse(null));
  }

  private void listChanged(List<Document> documents, List<ResultChange> changes) {
    changes.forEach(change -> change.applyTo(list));
    require(
        list.equals(documents),
        Invariant.EVENT_SEQUENCE,
        () -> "the changes on " + peer + " lead to " + list + " instead of " + documents);
  }

  static void checkAll(Peer peer) {
    List.copyOf(peer.liveQueries.values()).forEach(LiveQueries::check);
  }

  private void check() {
    run.network.pass(Duration.ZERO);
    if (!peer.liveQueries.containsValue(this) || hasEnded()) {
      return;
    }
    checkChanges();
    List<Document> all = collection.find(FILTER).toList();
    require(
        new HashSet<>(all).equals(new HashSet<>(watched.values())),
        Invariant.LIVE_EQUALS_QUERY,
        () -> "the watch of " + peer + " has " + watched.values() + " instead of " + all);
    texts.forEach(this::checkText);
    List<Document> first = listQuery().toList();
    require(
        first.equals(list),
        Invariant.LIVE_EQUALS_QUERY,
        () -> "the live list of " + peer + " has " + list + " instead of " + first);
    if (run.has(Feature.OPERATORS)) {
      checkConflicts();
    }
  }

  private void checkConflicts() {
    Set<Conflict> found = new HashSet<>(collection.conflicts(Filter.all()).toList());
    run.network.pass(Duration.ZERO);
    conflicts.ifPresent(
        last ->
            require(
                last.equals(found),
                Invariant.LIVE_EQUALS_QUERY,
                () ->
                    "the conflicts on "
                        + peer
                        + " have silently changed from "
                        + last
                        + " to "
                        + found));
    conflicts = Optional.of(found);
  }

  private void require(boolean holds, Invariant invariant, Supplier<String> message) {
    if (!holds) {
      run.fail(invariant, Optional.empty(), message.get());
    }
  }
}
