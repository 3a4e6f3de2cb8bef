package dev.pleach.replica.internal.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.ReceivedJoin;
import java.util.List;
import java.util.Optional;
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

  /**
   * True if the sender was a member at any point of the delivery, which may sign the sender out.
   */
  private boolean isFromMember;

  private JoinAdmission(LocalMemberLog log, PublicKey sender, List<SignedBlock> delivered) {
    this.log = log;
    this.sender = sender;
    this.delivered =
        delivered.stream().map(signed -> signed.block().cid()).collect(Collectors.toSet());
    this.isFromMember = isSenderMember();
  }

  /**
   * Returns the admission of a delivery. A device that has never joined knows no member whose word
   * could count, so the device trusts its peer. The members judge that history again when they
   * receive the device's own join, which descends from the history.
   */
  static BlockAdmission of(
      LocalMemberLog log, Source source, PublicKey sender, List<SignedBlock> delivered) {
    boolean isNewDevice = log.log().now().member(log.self()).isEmpty();
    return source == Source.ARCHIVE || (source == Source.PEER && isNewDevice)
        ? ALL
        : new JoinAdmission(log, sender, delivered);
  }

  private boolean isSenderMember() {
    return log.log().now().role(sender).isPresent();
  }

  @Override
  public boolean admits(Block block, Supplier<List<Block>> descendants) {
    Optional<ReceivedJoin> found = ReceivedJoin.of(log.log(), block);
    if (found.isEmpty()) {
      return true;
    }
    ReceivedJoin join = found.get();
    isFromMember |= isSenderMember();
    boolean isSendersJoin = join.device().equals(sender);
    // A storage keeps the first join that its writer has since replaced with a valid one.
    boolean isVouchedBySender =
        isFromMember && delivered.contains(block.cid()) && !(isSendersJoin && join.isFirst());
    boolean isAdmitted =
        isVouchedBySender
            || join.isRedundant()
            || (log.join().admitsDevices() && !log.log().isLateJoin(block, log.millis()))
            || descendants.get().stream().anyMatch(later -> vouchesFor(later, join));
    isFromMember |= isAdmitted && isSendersJoin;
    return isAdmitted;
  }

  private boolean vouchesFor(Block descendant, ReceivedJoin join) {
    return join.isReceipt(descendant)
        || (log.join().admitsDevices() && join.isRenewedBy(descendant, log.millis()))
        || (log.role().isEmpty()
            && ReceivedJoin.isInviteWith(descendant, log.join().unusedSecrets()));
  }
}
