package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a deciding device has received from a member or a device.
 *
 * @param tips for each collection that the device decides, the newest blocks that stay in effect
 * @param undecided the collections that another device must decide; all further collections are
 *     decided, and list no block. Empty if only the collections of {@code tips} are decided.
 * @param awaited the sequence numbers up to which the kept transactions need further blocks
 * @param searched the decided collections whose kept transactions were all read
 * @param provisional the collections of {@code tips} that stay undecided, although their listed
 *     blocks stay in effect
 */
public record ReceivedBlocks(
    Map<ScopeId, List<Cid>> tips,
    Optional<Set<ScopeId>> undecided,
    Map<AwaitedParts.Chain, Long> awaited,
    Set<ScopeId> searched,
    Set<ScopeId> provisional) {
  /** Leaves all collections to another device. */
  public static final ReceivedBlocks UNDECIDED = new ReceivedBlocks(Map.of(), Optional.empty());

  /** Creates a listing that records nothing about transactions. */
  public ReceivedBlocks(Map<ScopeId, List<Cid>> tips, Optional<Set<ScopeId>> undecided) {
    this(tips, undecided, Map.of(), Set.of());
  }

  /** Creates a listing that decides all collections of its tips. */
  public ReceivedBlocks(
      Map<ScopeId, List<Cid>> tips,
      Optional<Set<ScopeId>> undecided,
      Map<AwaitedParts.Chain, Long> awaited,
      Set<ScopeId> searched) {
    this(tips, undecided, awaited, searched, Set.of());
  }

  /** Returns true if the cutoff of one removal can hold this listing. */
  public boolean fitsOneEntry() {
    return CutoffEncoder.encode(this, _ -> false).size() == 1;
  }

  /** Returns a listing with the same blocks that leaves some collections undecided. */
  public ReceivedBlocks withProvisional(Set<ScopeId> scopes) {
    return new ReceivedBlocks(
        tips, undecided.filter(_ -> scopes.isEmpty()), awaited, searched, scopes);
  }
}
