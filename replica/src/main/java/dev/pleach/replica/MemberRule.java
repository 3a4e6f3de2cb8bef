package dev.pleach.replica;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;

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
   * @param member the {@link dev.pleach.dag.member.Member#id} of the member who wrote the block
   * @param role the member's role at the time of the write
   * @param payload the ops of the block
   */
  boolean allows(Cid member, Role role, Payload payload);
}
