package dev.pleach.replica.internal.access;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The scope of a member log. Whoever knows the database gets it: a new device reads there that it
 * is invited, and one that was taken out that it is.
 */
final class LogAccess implements Access {
  private final LiveLog log;

  LogAccess(LiveLog log) {
    this.log = log;
  }

  /** Whether an invite is too old is for those to say whom the new device meets. */
  @Override
  public boolean canJudge(Block block, PublicKey from) {
    return log.state().role(from).isPresent() || !log.log().isLateJoin(block, log.millis());
  }

  @Override
  public boolean isAllowed(Block block) {
    return log.log().refusal(block).isEmpty();
  }

  @Override
  public void entered(Block block) {
    log.add(block);
  }

  @Override
  public void failed() {
    log.readAgain();
  }

  @Override
  public Predicate<Block> erasing(Supplier<List<Block>> history) {
    return block -> false;
  }
}
