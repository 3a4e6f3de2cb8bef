package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A change of rules that also binds the blocks whose authors had not received the change, unless an
 * admin has listed these blocks (docs/spec/rules.md#later-rules). Immutable.
 */
public final class RuleDecision {
  /** The first byte of an extension with such a change. */
  public static final byte KIND = 2;

  private final Decision decision;
  private final MemberState state;

  private RuleDecision(Decision decision, MemberState state) {
    this.decision = decision;
    this.state = state;
  }

  static boolean isWrittenBy(Extension extension) {
    return extension.type() == Extension.Type.RULES
        && extension.payload().length() > 0
        && extension.payload().bytes()[0] == KIND;
  }

  /** Returns empty if a change of rules has no amendment, and so binds no earlier state. */
  public static Optional<RuleDecision> find(MemberState state, Cid change) {
    return state.adminRecords().about(change.digest()).decisions().stream()
        .filter(one -> one.listings().size() > 1)
        .findFirst()
        .map(one -> new RuleDecision(one, state));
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

  /** Returns false if no block of an author needs a listing. */
  public boolean mayBind(AuthorId author) {
    return state.memberOf(author).map(member -> mayBind(state, decision, member)).orElse(true);
  }

  /** No rule restricts a permanent owner, and a later member cannot name an earlier state. */
  static boolean mayBind(MemberState state, Decision change, Cid member) {
    MemberRecord row = Objects.requireNonNull(state.memberRecords().get(member));
    return !row.hasAlwaysHad(Role.OWNER)
        && !change.node().isAmongAncestorsOf(Stream.of(row.origin()));
  }

  /** Returns the payloads of the amendments that list further blocks, and decide nothing. */
  public List<byte[]> accept(ScopeId scope, List<Cid> tips) {
    ReceivedBlocks listing = new ReceivedBlocks(Map.of(scope, tips), Optional.empty());
    return new OpenDecision(decision, state).amend(listing.withProvisional(Set.of(scope)), false);
  }
}
