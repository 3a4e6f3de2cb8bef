package dev.pleach.test.model;

import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Syncs all devices after each call, and compares each device with a plain map. The methods do
 * nothing in a scenario without {@link Feature#SEQUENTIAL}. The owner has all documents, and in a
 * scenario with a relay, the second device reaches only the relay.
 */
final class SequentialLaw {
  private final Run run;
  private final Map<DocumentLocation, PlainDocument> map = new HashMap<>();
  private final Map<Edit, Optional<PlainDocument>> statesBefore = new HashMap<>();

  /** For each document, the edits since the last erasure . */
  private final Map<DocumentLocation, List<Edit>> recent = new HashMap<>();

  SequentialLaw(Run run) {
    this.run = run;
  }

  /** Applies a call to the map. The map must accept each call that Pleach has accepted. */
  void apply(Map<Intent, DocumentView> before, List<Edit> edits) {
    if (!run.has(Feature.SEQUENTIAL)) {
      return;
    }
    for (Edit edit : edits) {
      statesBefore.put(edit, get(edit.location()));
      recent.computeIfAbsent(edit.location(), any -> new ArrayList<>()).add(edit);
    }

    for (Intent intent : before.keySet()) {
      DocumentLocation location = intent.location();
      if (intent.isRejectedBy(get(location))) {
        run.fail(
            Invariant.SEQUENTIAL,
            Optional.empty(),
            "a plain map rejects the call for " + get(location));
      } else {
        put(location, intent.effect().apply(get(location)));
      }
    }
  }

  void erase(DocumentLocation location) {
    map.remove(location);
    recent.remove(location);
  }

  Optional<PlainDocument> stateBefore(Edit edit) {
    return statesBefore.getOrDefault(edit, Optional.empty());
  }

  /**
   * Returns false for an undo that a plain map cannot perform, because the map only returns to
   * earlier states.
   *
   * @param isLaterEditUndone tests whether a later edit has been undone before this undo
   */
  boolean canUndo(List<Edit> call, Predicate<Edit> isLaterEditUndone) {
    return !run.has(Feature.SEQUENTIAL)
        || call.stream()
            .allMatch(
                edit -> {
                  List<Edit> edits = recent.getOrDefault(edit.location(), List.of());
                  return edits.contains(edit)
                      && edits.stream().skip(edits.indexOf(edit) + 1L).allMatch(isLaterEditUndone);
                });
  }

  void syncAndCompare() {
    if (!run.has(Feature.SEQUENTIAL) || run.ledger.initial.isEmpty()) {
      return;
    }

    do {
      run.startCrashedDevices();
      sync();
    } while (!run.peers.stream().allMatch(peer -> peer.device.isRunning()));
    for (DocumentLocation location : DocumentLocation.ALL_AND_ACCOUNTS) {
      run.peers.forEach(peer -> compare(peer, location));
    }
  }

  private void sync() {
    run.network.heal();
    if (run.has(Feature.RELAY)) {
      run.network.partition(run.peers.get(1).device);
      run.network.meet(run.peers.get(1).device, run.relay());
    } else {
      run.network.settle();
    }
  }

  private void compare(Peer peer, DocumentLocation location) {
    Optional<PlainDocument> shown = peer.read(location).map(PlainDocument::of);
    if (shown.equals(get(location)) || (shown.isEmpty() && !isSelected(peer, location))) {
      return;
    }
    run.fail(
        Invariant.SEQUENTIAL,
        Optional.empty(),
        peer + " shows " + shown + " for " + location + ", and a plain map has " + get(location));
  }

  private boolean isSelected(Peer peer, DocumentLocation location) {
    String name = location.collection();
    if (peer.find(name).isEmpty()) {
      return !peer.mayLack(name);
    }
    Document document = Document.of(get(location).orElseThrow().fields());
    return peer.database().collectionState(name) != CollectionState.PARTIAL
        || SubscriptionActions.filterOf(peer, name).matches(document);
  }

  private Optional<PlainDocument> get(DocumentLocation location) {
    return Optional.ofNullable(map.get(location));
  }

  private void put(DocumentLocation location, Optional<PlainDocument> document) {
    map.compute(location, (key, old) -> document.orElse(null));
  }
}
