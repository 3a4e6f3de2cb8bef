package dev.pleach.replica.internal.feature.question;

import dev.pleach.dag.Value;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.feature.question.ScopeReport.Flag;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A peer's answer about a scope, compared with the local state.
 *
 * @param syncedUpTo a local commit, not older than the question, after which nothing was left to
 *     transfer
 * @param hasAllLocalData true if the peer has all documents of that commit, although a filter or a
 *     direction may apply
 */
public record Answer(
    PeerId peer,
    Set<Flag> flags,
    OptionalLong syncedUpTo,
    boolean hasAllLocalData,
    Value.ByteString documents) {
  Answer(
      PeerId peer, Set<ScopeReport.Flag> flags, OptionalLong syncedUpTo, boolean hasAllLocalData) {
    this(peer, flags, syncedUpTo, hasAllLocalData, DocumentEntries.NONE);
  }

  Answer withDocuments(Value.ByteString entries) {
    return new Answer(peer, flags, syncedUpTo, hasAllLocalData, entries);
  }

  /** Returns the answer of a peer that has disconnected or does not share the scope. */
  public static Answer none(PeerId peer) {
    return new Answer(peer, Set.of(), OptionalLong.empty(), false);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public boolean isInSync() {
    return syncedUpTo.isPresent();
  }

  /** Returns true if the whole scope is erased, so that the peer needs none of its content. */
  public boolean reportsErasedScope() {
    return has(Flag.KEEP) && has(Flag.UNREFERENCED);
  }
}
