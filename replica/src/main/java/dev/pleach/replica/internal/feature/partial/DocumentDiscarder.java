package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.internal.kernel.commit.Committer;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.commit.LocalAuthor;
import dev.pleach.replica.internal.kernel.commit.TransactionReleaser;
import dev.pleach.replica.internal.kernel.scope.PeerCopy;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import dev.pleach.replica.internal.kernel.store.EvictedWrites;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Hides, shows and deletes the documents of partial scopes. Must be used only on the engine thread.
 */
public final class DocumentDiscarder {
  /** The other components of the engine that an eviction concerns. */
  public interface Host {
    PeerCopy.Inquirer inquirer();

    /** Returns true for a document that is pinned or waits for a transaction. */
    boolean isInUse(DocumentId document);

    /** Returns true while a call waits until peers have the document. */
    boolean isAwaited(DocumentId document);

    /** Returns false for a document whose latest state is deleted. */
    boolean exists(DocumentId document);

    /** Keeps those attachments of documents that need a receipt before their deletion. */
    void retainAttachments(List<DocumentId> documents);
  }

  private final LocalStore local;
  private final Scopes scopes;
  private final StoredReplica stored;
  private final Committer committer;
  private final TransactionReleaser releaser;
  private final LocalAuthor author;
  private final Host host;

  public DocumentDiscarder(
      LocalStore local,
      Scopes scopes,
      StoredReplica stored,
      Committer committer,
      TransactionReleaser releaser,
      LocalAuthor author,
      Host host) {
    this.local = local;
    this.scopes = scopes;
    this.stored = stored;
    this.committer = committer;
    this.releaser = releaser;
    this.author = author;
    this.host = host;
  }

  PeerCopy.Inquirer inquirer() {
    return host.inquirer();
  }

  /** Returns false for a document that must stay whatever a peer accepts. */
  boolean isRemovable(DocumentId document) {
    return !stored.isInDoubt()
        && !host.isInUse(document)
        && !local.corruption().isCorrupt(document);
  }

  /** Returns true if the store may contain a commit that is not published yet. */
  boolean isInDoubt() {
    return stored.isInDoubt();
  }

  boolean isAwaited(DocumentId document) {
    return host.isAwaited(document);
  }

  boolean hasLocalEdits(DocumentId document) {
    return localTips(document).findAny().isPresent();
  }

  boolean hasRevokedLocalEdits(ScopeId scope, DocumentId document) {
    return hasLocalEdits(document)
        && scopes
            .access(scope)
            .revokedLocalTips()
            .filter(isRevoked -> localTips(document).anyMatch(tip -> isRevoked.test(document, tip)))
            .isPresent();
  }

  private Stream<Tip> localTips(DocumentId document) {
    return local.rows().tips(document).stream().filter(tip -> author.isLocal(tip.author()));
  }

  /** Shows hidden documents, except those that wait for a transaction. */
  void reveal(List<DocumentId> documents) {
    releaser.reveal(documents);
  }

  /** Shows the latest states of documents, even if the documents wait for a transaction. */
  void revealForEdit(List<DocumentId> documents) {
    releaser.releaseUnsubscribed(documents);
  }

  void hide(List<DocumentId> documents) {
    List<DocumentId> visible =
        documents.stream().filter(one -> !local.hidden().contains(one)).toList();
    if (!visible.isEmpty()) {
      List<DocumentName> names =
          visible.stream().map(one -> local.name(one).orElseThrow()).toList();
      stored.completeness().set(names.get(0).scope(), ScopeCompleteness.State.INCOMPLETE);
      host.retainAttachments(visible);
      committer.hide(names);
    }
  }

  /** Deletes documents. Each document must have a copy that a peer has accepted. */
  void discard(ScopeId scope, List<DocumentId> documents, Map<DocumentId, List<PeerCopy>> copies) {
    if (documents.isEmpty()) {
      return;
    }
    stored.completeness().set(scope, ScopeCompleteness.State.INCOMPLETE);
    host.retainAttachments(documents);
    Set<Digest> accepted =
        documents.stream()
            .filter(
                one -> copies.getOrDefault(one, List.of()).stream().anyMatch(PeerCopy::isAccepted))
            .map(one -> Digest.of(one.bytes()))
            .collect(Collectors.toSet());
    DocumentRemoval removal = committer.newRemoval(new DeletionPermit.Receipt(accepted));
    try {
      for (DocumentId document : documents) {
        entryOf(document, copies.getOrDefault(document, List.of()))
            .ifPresent(entry -> removal.put(EvictedWrites.row(scope, entry)));
        local.name(document).ifPresent(removal::remove);
      }
      removal.updateRemovals(scope, Tombstones.Removals::withDiscard);
      removal.commit(true);
    } finally {
      local.tombstones().clearPending();
    }
  }

  /** Returns what remains of a document, if this device has written the document. */
  private Optional<EvictedWrites.Entry> entryOf(DocumentId document, List<PeerCopy> copies) {
    return localTips(document)
        .map(tip -> local.blocks().require(document, tip.cid()).block())
        .max(
            Comparator.comparing((Block block) -> block.author().equals(author.id()))
                .thenComparing(Block.TOPOLOGICAL))
        .map(
            last -> {
              List<Long> earlier = new ArrayList<>();
              for (Block block = last;
                  block.back().isPresent()
                      && earlier.size() < EvictedWrites.EARLIER_COMMITS_MAX; ) {
                block = local.blocks().require(document, block.back().orElseThrow()).block();
                earlier.add(EvictedWrites.prefix(block.cid().digest().bytes()));
              }
              // The undo of a delete has a commit in a second chain.
              localTips(document)
                  .filter(
                      tip -> tip.author().equals(last.author()) && !tip.cid().equals(last.cid()))
                  .forEach(tip -> earlier.add(EvictedWrites.prefix(tip.cid().digest().bytes())));
              return new EvictedWrites.Entry(
                  document,
                  host.exists(document),
                  (int) copies.stream().filter(PeerCopy::isAccepted).count(),
                  EvictedWrites.prefix(last.author().bytes()),
                  last.cid(),
                  earlier);
            });
  }
}
