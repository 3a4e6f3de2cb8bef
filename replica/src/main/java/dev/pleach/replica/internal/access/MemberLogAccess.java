package dev.pleach.replica.internal.access;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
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

  /**
   * Accepts a late join only from a member. The peers that the new device connects to decide
   * whether its invite has expired.
   */
  @Override
  public boolean canValidate(Block block, PublicKey from) {
    return log.state().role(from).isPresent() || !log.log().isLateJoin(block, log.millis());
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
    return block -> false;
  }
}
