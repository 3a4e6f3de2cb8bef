package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.replica.internal.kernel.access.RightsSnapshot;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Provides the state that subscribers last received, for a document whose stored blocks give
 * another state by now. The state does not depend on the {@link DocumentCache}
 * (docs/design/0023-commit-pipeline.md). Reads keep the former rights of a document until its
 * reevaluation, also without subscribers, so that a transaction changes as a whole. Must be used
 * only on the engine thread.
 */
public final class PublishedStates {
  private final HistoryReader histories;
  private final DocumentCache documents;
  private final TransactionGate gate;
  private final DocumentListeners listeners;

  /**
   * The states that cannot be merged again, because a commit has changed the effect of earlier
   * blocks.
   */
  private final Map<DocumentId, DocumentSnapshot> retained = new HashMap<>();

  /** The versions of the documents that have changed while they were unreadable. */
  private final Map<DocumentId, Version> postponed = new HashMap<>();

  /** Determines a state. The rights are empty in a public database. */
  record Version(Frontier heads, Optional<RightsSnapshot> rights) {}

  public PublishedStates(
      HistoryReader histories,
      DocumentCache documents,
      TransactionGate gate,
      DocumentListeners listeners) {
    this.histories = histories;
    this.documents = documents;
    this.gate = gate;
    this.listeners = listeners;
  }

  /**
   * Returns the published state, or empty if the visible blocks and the current rights give that
   * state.
   */
  public Optional<DocumentSnapshot> findOutdated(DocumentName name) {
    return isOutdated(name) ? Optional.of(stateAt(name, versionOf(name))) : Optional.empty();
  }

  /**
   * Returns true if subscribers may have another state than the current rights and stored blocks
   * give.
   */
  boolean isOutdated(DocumentName name) {
    DocumentId id = name.documentId();
    ScopeAccess access = histories.access(name.scope());
    boolean isRecorded =
        (retained.containsKey(id) || postponed.containsKey(id)) && !resetIfUnwatched(name);
    return (isRecorded || access.transition().isPresent())
        && !histories.local().hidden().contains(id)
        && (isRecorded || !access.hasSameEffect(publishedRights(name).orElseThrow(), id));
  }

  /** Returns the published version of a document. */
  Version versionOf(DocumentName name) {
    return versionOf(name, gate.visibleHeads(name.documentId()));
  }

  /** Returns the published version of a document that has had the given visible heads until now. */
  Version versionOf(DocumentName name, Frontier heads) {
    return postponed.getOrDefault(name.documentId(), new Version(heads, publishedRights(name)));
  }

  private Optional<RightsSnapshot> publishedRights(DocumentName name) {
    ScopeAccess access = histories.access(name.scope());
    return access
        .transition()
        .map(transition -> transition.publishedRights(name.documentId()))
        .or(access::rights);
  }

  /** Returns the published state, given the published version. */
  DocumentSnapshot stateAt(DocumentName name, Version version) {
    DocumentId id = name.documentId();
    DocumentSnapshot known = retained.get(id);
    if (known != null) {
      return known;
    }
    if (version.heads.isEmpty()
        || version.rights.isEmpty()
        || version.rights.equals(histories.access(name.scope()).rights())) {
      return gate.mergeUpTo(name, version.heads).snapshot();
    }
    Set<Cid> later =
        gate.blocksAfter(id, version.heads).stream().map(Block::cid).collect(Collectors.toSet());
    CachedDocument earlier =
        documents.empty(name, histories.withRights(name.scope(), version.rights.get()));
    earlier.replay(cid -> !later.contains(cid));
    return earlier.snapshot();
  }

  /**
   * Returns the published state of a document whose new blocks are stored, but not published yet.
   */
  DocumentSnapshot stateBefore(WriteBatch.DocumentWrite write) {
    DocumentName name = write.name();
    Set<Cid> heads = new TreeSet<>(gate.visibleHeads(name.documentId()).heads());
    write.blocks().forEach(block -> heads.addAll(block.links()));
    write.blocks().forEach(block -> heads.remove(block.cid()));
    return stateAt(name, versionOf(name, Frontier.of(heads)));
  }

  /** Keeps the published state in memory, and updates it with each event, until {@link #reset}. */
  void retain(DocumentId document, DocumentSnapshot state) {
    retained.put(document, state);
  }

  boolean isRetained(DocumentId document) {
    return retained.containsKey(document);
  }

  /** Records the published version of a document whose change cannot be published now. */
  void postpone(DocumentId document, Version version) {
    postponed.put(document, version);
  }

  /** Records that subscribers receive a state that was merged with the current rights. */
  void onPublished(DocumentName name, DocumentSnapshot state) {
    boolean isRetained = isRetained(name.documentId());
    reset(name);
    if (isRetained) {
      retain(name.documentId(), state);
    }
  }

  /**
   * Records that the published state is the one that the stored blocks and the current rights give.
   */
  void reset(DocumentName name) {
    reset(name.scope(), name.documentId());
  }

  private void reset(ScopeId scope, DocumentId id) {
    ScopeAccess access = histories.access(scope);
    access
        .transition()
        .ifPresent(transition -> transition.advance(id, access.rights().orElseThrow()));
    remove(id);
  }

  /**
   * Lets later subscribers start from the current state, and returns true, if there is no
   * subscriber now.
   */
  boolean resetIfUnwatched(DocumentName name) {
    return resetIfUnwatched(name.scope(), name.documentId());
  }

  /** Like {@link #resetIfUnwatched(DocumentName)}, but saves hashing the name. */
  boolean resetIfUnwatched(ScopeId scope, DocumentId id) {
    if (listeners.hasActiveListener(scope, id)) {
      return false;
    }
    reset(scope, id);
    return true;
  }

  /** Drops the records of a document. */
  void remove(DocumentId document) {
    retained.remove(document);
    postponed.remove(document);
  }
}
