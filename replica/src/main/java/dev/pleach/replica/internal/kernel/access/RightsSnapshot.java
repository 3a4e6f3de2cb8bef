package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.member.internal.AuthorRights;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.Seen;
import java.util.stream.Stream;

/**
 * The members, rules and keys of a private database at one moment. Together with the stored blocks,
 * a snapshot determines the state of a document. Must be used only on the engine thread.
 */
public final class RightsSnapshot {
  final MemberState state;
  final Keyring keys;

  RightsSnapshot(MemberState state, Keyring keys) {
    this.state = state;
    this.keys = keys.snapshot();
  }

  /** Returns the blocks of an author that count as writes. */
  public Seen counting(AuthorId author, ScopeId scope) {
    return state.memberId(author).isPresent() ? state.counting(author, scope) : Seen.ALL;
  }

  /** Returns true if a block of a chain may have lost or gained effect in a later snapshot. */
  public boolean mayDiffer(RightsSnapshot later, ScopeId scope, Tip tip) {
    Seen before = counting(tip.author(), scope);
    Seen after = later.counting(tip.author(), scope);
    return !(before.names(tip.cid()) && after.names(tip.cid()))
        && !before.toValue().equals(after.toValue());
  }

  /**
   * Returns true if the blocks that some authors had written until this snapshot have the same
   * effect in a later snapshot.
   */
  boolean hasSameEffect(RightsSnapshot later, ScopeId scope, Stream<AuthorId> authors) {
    return keys.missing(state, scope).equals(later.keys.missing(state, scope))
        && RuleRecords.of(state)
            .extensionsOf(scope)
            .equals(RuleRecords.of(later.state).extensionsOf(scope))
        && authors.allMatch(author -> hasSameRights(later.state, scope, author));
  }

  private boolean hasSameRights(MemberState later, ScopeId scope, AuthorId author) {
    AuthorRights before = state.rights(author, scope);
    AuthorRights after = later.rights(author, scope);
    return before.writes().equals(after.writes())
        && before.version().equals(after.version())
        && state.device(author).equals(later.device(author));
  }
}
