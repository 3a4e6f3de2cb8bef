package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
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
 * @hidden
 */
@InternalApi
public record ReceivedBlocks(
    Map<ScopeId, List<Cid>> tips,
    Optional<Set<ScopeId>> undecided,
    Map<AwaitedParts.Chain, Long> awaited,
    Set<ScopeId> searched) {
  /** Leaves all collections to another device. */
  public static final ReceivedBlocks UNDECIDED = new ReceivedBlocks(Map.of(), Optional.empty());

  /** Creates a listing that records nothing about transactions. */
  public ReceivedBlocks(Map<ScopeId, List<Cid>> tips, Optional<Set<ScopeId>> undecided) {
    this(tips, undecided, Map.of(), Set.of());
  }
}
