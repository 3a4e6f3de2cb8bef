package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A change of rules that also binds the blocks whose authors had not received the change, unless an
 * admin has listed these blocks (docs/spec/rules.md#later-rules). Immutable.
 */
public final class RuleDecision {
  private final Decision decision;
  private final MemberState state;

  private RuleDecision(Decision decision, MemberState state) {
    this.decision = decision;
    this.state = state;
  }

  /** Returns empty if no amendment names the change, which is so for earlier releases. */
  public static Optional<RuleDecision> find(MemberState state, Cid change) {
    return state.adminRecords().about(change.digest()).decisions().stream()
        .findFirst()
        .map(one -> new RuleDecision(one, state));
  }

  /** Returns the payloads of the amendments that list blocks for a change of rules. */
  public static List<byte[]> list(Cid change, ReceivedBlocks received) {
    return CutoffEncoder.encode(received, _ -> true).stream()
        .map(cutoff -> new Amendment(change.digest(), Optional.of(change), cutoff).encode())
        .toList();
  }

  /** Returns true if a member has always been an owner, so that its blocks need no listing. */
  public static boolean isExempt(MemberState state, Cid member) {
    MemberRecord row = state.memberRecords().get(member);
    return row != null
        && row.role().equals(Optional.of(Role.OWNER))
        && row.assignments().stream().allMatch(one -> one.node().equals(row.origin()));
  }

  /** Returns true if the member of an author is {@linkplain #isExempt(MemberState, Cid) exempt}. */
  public static boolean isExempt(MemberState state, AuthorId author) {
    return state.memberOf(author).filter(member -> isExempt(state, member)).isPresent();
  }

  /** Returns the entry that has changed the rules. */
  public Cid change() {
    return decision.node().cid();
  }

  /** Returns the entry of the change, and the entries of its listings. */
  public List<Cid> entries() {
    return listings().map(one -> one.node().cid()).toList();
  }

  private Stream<Listing> listings() {
    return decision.listings().stream().filter(decision::accepts);
  }

  /**
   * Returns the blocks that the change does not bind, which are all blocks in an undecided
   * collection.
   *
   * @param isIncluded selects the entries whose listings count
   */
  public Seen kept(ScopeId scope, Predicate<Cid> isIncluded) {
    List<Listing> included = listings().filter(one -> isIncluded.test(one.node().cid())).toList();
    return included.stream().anyMatch(one -> one.decides(scope))
        ? Seen.of(included.stream().flatMap(one -> one.adminRows(scope)).toList())
        : Seen.ALL;
  }

  /** Returns false if an author is exempt, or cannot name a state without the change. */
  public boolean mayBind(AuthorId author) {
    return !isExempt(state, author)
        && state
            .memberOf(author)
            .map(state.memberRecords()::get)
            .filter(member -> decision.node().isAmongAncestorsOf(Stream.of(member.origin())))
            .isEmpty();
  }

  /** Returns the payloads of the amendments that list further blocks, and decide nothing. */
  public List<byte[]> accept(ScopeId scope, List<Cid> tips) {
    Map<ScopeId, List<Cid>> rows = Map.of(scope, tips);
    return list(
        change(), new ReceivedBlocks(rows, Optional.empty()).withProvisional(rows.keySet()));
  }
}
