package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.Document;
import dev.pleach.replica.DocumentChange;
import java.util.Optional;
import java.util.function.Function;

/**
 * The state of a document before a queued event. A state can be <i>unloaded</i>: only its version
 * and its hash stay in memory, and the state is merged again from the history. The hash detects
 * that a purge or a revocation has changed the result of that merge. Immutable.
 *
 * @param document the state; empty if the document did not exist, or if the state is unloaded
 * @param version empty if the state cannot be unloaded
 * @param hash the hash of the state if the state is unloaded, and otherwise empty
 */
record FormerState(Optional<Document> document, Optional<Version> version, Optional<Digest> hash) {
  static final FormerState ABSENT =
      new FormerState(Optional.empty(), Optional.empty(), Optional.empty());

  /** The heap of a version without its heads, together with a hash. */
  private static final int VERSION_BYTES = 240;

  private static final int HEAD_BYTES = 80;

  /** Identifies the blocks of a state. */
  record Version(DocumentId document, Frontier heads) {}

  /**
   * Returns a loaded state.
   *
   * @param commit the commit that has replaced the state, or empty if the state has changed for
   *     another reason
   */
  static FormerState of(Optional<Document> document, Optional<DocumentChange> commit) {
    return document.isEmpty()
        ? ABSENT
        : new FormerState(
            document,
            commit.map(one -> new Version(one.document(), one.headsBefore())),
            Optional.empty());
  }

  /** Returns the heap of this object without the document, in bytes. */
  long ownBytes() {
    return version.map(one -> VERSION_BYTES + HEAD_BYTES * one.heads.heads().size()).orElse(0);
  }

  boolean canUnload() {
    return document.isPresent() && version.isPresent();
  }

  /** Requires {@link #canUnload}. A state that has no encoding stays loaded for ever. */
  FormerState unload() {
    Optional<Digest> found = document.flatMap(FormerState::hashOf);
    return found.isPresent()
        ? new FormerState(Optional.empty(), version, found)
        : new FormerState(document, Optional.empty(), Optional.empty());
  }

  /** Returns the loaded state, or empty if the history no longer gives this state. */
  Optional<FormerState> load(Function<Version, Optional<Document>> history) {
    return hash.isEmpty()
        ? Optional.of(this)
        : version
            .flatMap(history)
            .filter(merged -> hashOf(merged).equals(hash))
            .map(merged -> new FormerState(Optional.of(merged), version, Optional.empty()));
  }

  private static Optional<Digest> hashOf(Document document) {
    try {
      return Optional.of(Digest.sha256(DagCbor.encode(document.toValue())));
    } catch (IllegalArgumentException _) {
      // Other writers may nest values more deeply than the encoding allows.
      return Optional.empty();
    }
  }
}
