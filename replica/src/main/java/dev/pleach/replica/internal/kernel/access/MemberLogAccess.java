package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Enforces the access rules of the scope that contains a member log. Everyone who knows the
 * database may read this scope, so that a new device can find its invite and a removed device can
 * learn of its removal.
 */
final class MemberLogAccess implements ScopeAccess {
  private final LocalMemberLog log;

  MemberLogAccess(LocalMemberLog log) {
    this.log = log;
  }

  @Override
  public BlockAdmission admission(
      BlockAdmission.Source source, PublicKey sender, List<SignedBlock> delivered) {
    return JoinAdmission.of(log, source, sender, delivered);
  }

  /**
   * Sends a join that no member has confirmed only to members. A new device trusts its peers, and
   * the members would refuse that device too if its join descended from a late join.
   */
  @Override
  public boolean isVisibleTo(PublicKey peer) {
    return !log.mayAwaitAdmission() || log.state().role(peer).isPresent();
  }

  @Override
  public boolean isAllowed(Block block) {
    return log.log().refusal(block).isEmpty();
  }

  @Override
  public void onAccepted(Block block) {
    log.add(block);
  }

  @Override
  public void onWriteFailed() {
    log.invalidate();
  }

  @Override
  public Predicate<Block> erasureFilter(Supplier<List<Block>> history) {
    return _ -> false;
  }
}
