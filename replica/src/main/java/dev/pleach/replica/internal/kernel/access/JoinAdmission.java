package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.internal.ReceivedJoin;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Admits a join if its invite is usable now, or if there is evidence that a member has admitted the
 * join earlier (docs/design/0054-admission.md). The clock therefore decides only about a join that
 * is new to the members. Must be used only on the engine thread.
 */
final class JoinAdmission implements BlockAdmission {
  private final LocalMemberLog log;
  private final PublicKey sender;
  private final Set<Cid> delivered;
  private final boolean trustsSender;

  private JoinAdmission(
      LocalMemberLog log, PublicKey sender, List<SignedBlock> delivered, boolean trustsSender) {
    this.trustsSender = trustsSender;
    this.log = log;
    this.sender = sender;
    this.delivered =
        delivered.stream().map(signed -> signed.block().cid()).collect(Collectors.toSet());
  }

  /**
   * Returns the admission of a delivery. A device that has never joined knows no member whose word
   * could count, so the device trusts its peer. The members judge that history again when they
   * receive the device's own join, which descends from the history.
   */
  static BlockAdmission of(
      LocalMemberLog log, Source source, PublicKey sender, List<SignedBlock> delivered) {
    boolean isNewDevice = log.log().now().member(log.self()).isEmpty();
    return source == Source.ARCHIVE
        ? ALL
        : new JoinAdmission(log, sender, delivered, source == Source.PEER && isNewDevice);
  }

  @Override
  public boolean admits(Block block, Supplier<List<Block>> descendants) {
    // The trust does not extend to a waiting join that has come from a storage.
    if (trustsSender && delivered.contains(block.cid())) {
      return true;
    }
    return ReceivedJoin.ofAnyInvite(log.log(), block)
        .map(
            join ->
                isVouchedBySender(block, join)
                    || join.isRedundant()
                    || (isUsable(block, join) && !log.isHeld(join))
                    || descendants.get().stream().anyMatch(later -> vouchesFor(later, join)))
        .orElse(true);
  }

  private boolean isUsable(Block block, ReceivedJoin join) {
    return !join.needsAdmission()
        || (log.join().admitsDevices() && !log.log().isLateJoin(block, log.millis()));
  }

  /**
   * No device vouches for itself. A storage, for example, keeps a late join that its writer has
   * since replaced with a valid one.
   */
  private boolean isVouchedBySender(Block block, ReceivedJoin join) {
    return delivered.contains(block.cid())
        && !join.device().equals(sender)
        && log.log().now().role(sender).isPresent();
  }

  private boolean vouchesFor(Block descendant, ReceivedJoin join) {
    return join.isReceipt(descendant)
        || (log.join().admitsDevices() && join.isRenewedBy(descendant, log.millis()))
        || (log.role().isEmpty()
            && ReceivedJoin.isInviteWith(descendant, log.join().unusedSecrets()));
  }
}
