package dev.pleach.replica.internal;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import java.util.Optional;

/**
 * An application rule that decides which writes take effect in a scope of a private database, in
 * addition to the roles. The rule must be a pure function, and must be the same in all programs
 * that use the scope. Otherwise the programs see different documents. A block that the rule rejects
 * has no effect, but is stored and synced like any other block.
 */
@FunctionalInterface
public interface MemberRule {
  /**
   * Returns true if a block takes effect. Called on the engine thread for each block that is
   * merged.
   *
   * @param member the {@link dev.pleach.dag.member.internal.Member#id} of the member who wrote the
   *     block
   * @param role the member's role at the time of the write
   * @param payload the ops of the block
   */
  boolean allows(Cid member, Role role, Payload payload);

  /** Does what {@link #allows(Cid, Role, Payload)} does, with the document's {@code _id}. */
  default boolean allows(Cid member, Role role, Payload payload, Optional<Value> id) {
    return allows(member, role, payload);
  }

  /** Returns false if a document lists a collection that the member may not drop. */
  default boolean allowsDrop(Cid member, Role role, Value id) {
    return true;
  }

  /** Returns the secret that verifies an {@code _id}, or empty if the rule needs no {@code _id}. */
  default Optional<ScopeSecret> idSecret() {
    return Optional.empty();
  }

  /** Returns the version that is compared with the version in the member log. */
  default long version() {
    return RulesHandle.UNVERSIONED;
  }
}
