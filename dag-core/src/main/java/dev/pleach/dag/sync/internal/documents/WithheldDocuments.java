package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.BoundedFifoMap;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.session.SessionContext;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks in which documents a peer that accepts no stubs lacks a stub, and in which documents the
 * peer has the originals of all stubs. New blocks are pushed only in the latter documents, because
 * the peer can never store a descendant of a stub that it lacks. An exchange determines the state
 * of any other document.
 */
final class WithheldDocuments {
  /** The maximum number of documents that are recorded in each of the two states. */
  static final int DOCUMENTS_MAX = 1_024;

  private record Withheld(SharedScope scope, Cid stub) {}

  private final SessionContext context;
  private final Map<DocumentId, Withheld> withheld = new BoundedFifoMap<>(DOCUMENTS_MAX);

  /**
   * The documents in which the peer lacks no stub. An entry is valid only for its scope object,
   * because new blocks are not reported while a scope is not shared.
   */
  private final Map<DocumentId, SharedScope> confirmed = new BoundedFifoMap<>(DOCUMENTS_MAX);

  WithheldDocuments(SessionContext context) {
    this.context = context;
  }

  /** Returns the withheld documents, in the order in which they were first withheld. */
  List<DocumentId> documents() {
    return List.copyOf(withheld.keySet());
  }

  /** Returns the stub that the peer lacked when blocks of the document were last to be sent. */
  Optional<Cid> stubOf(DocumentId document) {
    return Optional.ofNullable(withheld.get(document)).map(Withheld::stub);
  }

  /** Records that the peer lacks a stub. */
  void recordWithheld(SharedScope scope, DocumentId document, Cid stub) {
    withheld.put(document, new Withheld(scope, stub));
    confirmed.remove(document);
    scope.markStubUnconfirmed();
  }

  /** Records that the peer has the original of each stub of a document, if there are any. */
  void recordPeerHasStubs(SharedScope scope, DocumentId document) {
    withheld.remove(document);
    if (context.mustWithholdStubs()) {
      confirmed.put(document, scope);
    }
  }

  /** Records that no document of a scope is withheld any longer. */
  void clear(SharedScope scope) {
    withheld.values().removeIf(entry -> entry.scope().id().equals(scope.id()));
  }

  /** Records new local blocks. Returns true if the peer may lack a stub among them. */
  boolean recordAppended(SharedScope scope, DocumentId document, List<SignedBlock> blocks) {
    if (context.mustWithholdStubs() && containsStub(blocks)) {
      confirmed.remove(document);
      scope.markStubUnconfirmed();
      return true;
    }
    return false;
  }

  /** Returns true if the blocks are not stubs, and descend from no stub that the peer may lack. */
  boolean mayPushLive(SharedScope scope, DocumentId document, List<SignedBlock> blocks) {
    return !context.mustWithholdStubs()
        || (!containsStub(blocks)
            && (scope.hasPeerAllStubs()
                || confirmed.get(document) == scope
                || containsAllAncestors(blocks)));
  }

  private static boolean containsStub(List<SignedBlock> blocks) {
    return blocks.stream().anyMatch(signed -> signed.block().isStub());
  }

  private static boolean containsAllAncestors(List<SignedBlock> blocks) {
    Set<Cid> cids = new HashSet<>();
    blocks.forEach(signed -> cids.add(signed.block().cid()));
    return blocks.stream().allMatch(signed -> cids.containsAll(signed.block().links()));
  }
}
