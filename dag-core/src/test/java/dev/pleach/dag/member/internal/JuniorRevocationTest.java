package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the removal of an admin's device after a junior admin has revoked its unused invite. */
class JuniorRevocationTest {
  private final TestDevice ann = TestDevice.founder("ann");
  private final TestDevice lost = ann.invite("lost", Role.ADMIN);
  private final TestDevice junior = ann.invite("junior", Role.ADMIN);
  private final TestDevice carl = ann.invite("carl", Role.WRITE);
  private final PublicKey lostKey = lost.peerKey.publicKey();
  private List<Cid> afterRevocation;

  @BeforeEach
  void removeAsJuniorAdmin() {
    lost.receiveFrom(ann);
    lost.write(lost.entries.inviteOwnDevice(lost.state(), OptionalLong.empty(), digest("unused")));
    junior.receiveFrom(lost);
    afterRevocation = List.of(removeAt(junior, junior.log.heads()).get(0));
    ann.receiveFrom(junior);
  }

  @Test
  void forRemoval_juniorAdminRepeatsTheCall_isEmpty() {
    assertThat(linksOfRemoval(junior)).isEmpty();
    assertThat(revocationsOf(junior)).isEmpty();
  }

  @Test
  void forRevocations_seniorAdmin_isFinalOnlyAfterARepetition() {
    assertThat(linksOfRemoval(ann)).contains(afterRevocation);
    removeAt(ann, afterRevocation);
    assertThat(finality()).isPresent();

    for (LogBranches.Revocation place : revocationsOf(ann)) {
      RevocationEntries entries = ann.entries.revocations(ann.log.at(place.links()));
      ann.write(place.links(), entries.revokeWithUsers(place.invite()));
    }

    assertThat(finality()).isEmpty();
    assertThat(revocationsOf(ann)).isEmpty();
    assertThat(linksOfRemoval(ann)).isEmpty();
  }

  @Test
  void forRemoval_callerIsAnAdminOnlyAfterTheRevocation_followsTheRevocation() {
    byte[] promotion =
        ann.entries
            .decide(
                ann.log.at(afterRevocation),
                carl.member().id(),
                Optional.of(Role.OWNER),
                Set.of(),
                Map.of())
            .get(0);
    Cid promoted = ann.write(afterRevocation, promotion).cid();
    carl.receiveFrom(ann);

    assertThat(linksOfRemoval(carl)).contains(List.of(promoted));
  }

  private Optional<FinalityLimit> finality() {
    return new Finality(ann.log, ann.peerKey.publicKey()).ofDevice(lostKey);
  }

  private List<LogBranches.Revocation> revocationsOf(TestDevice caller) {
    return new LogBranches(caller.log, caller.peerKey.publicKey())
        .forRevocations(lostKey, caller.log.heads());
  }

  private Optional<List<Cid>> linksOfRemoval(TestDevice caller) {
    return new LogBranches(caller.log, caller.peerKey.publicKey())
        .forRemoval(lostKey, caller.log.heads())
        .map(LogBranches.Removal::links);
  }

  /** Writes the revocations and the removal as a chain, and returns their ids. */
  private List<Cid> removeAt(TestDevice caller, List<Cid> links) {
    List<Cid> written = new ArrayList<>();
    List<Cid> heads = links;
    for (byte[] entry :
        caller
            .entries
            .revocations(caller.log.at(links))
            .removeDeviceAndInvites(lostKey, ReceivedBlocks.UNDECIDED)) {
      heads = List.of(caller.write(heads, entry).cid());
      written.addAll(heads);
    }
    return written;
  }
}
