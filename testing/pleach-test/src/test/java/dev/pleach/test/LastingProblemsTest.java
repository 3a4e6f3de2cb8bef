package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.FaultCause;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Direction;
import dev.pleach.replica.OngoingProblem;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what both sides report while blocks are refused. */
@Tag("long")
class LastingProblemsTest {
  private final Team team = new Team(true);
  private final TestNetwork network = team.network;

  @AfterEach
  void close() {
    team.close();
  }

  private static List<Problem> listen(TestDevice device) {
    List<Problem> problems = new ArrayList<>();
    device
        .pleach()
        .watchProblems(
            problem -> {
              if (problem.kind() != Problem.Kind.DIAL_FAILED) {
                problems.add(problem);
              }
            });
    return problems;
  }

  private static List<Problem> ongoing(TestDevice device) {
    return device.pleach().replica().ongoingProblems().stream()
        .map(OngoingProblem::problem)
        .filter(problem -> problem.kind() != Problem.Kind.DIAL_FAILED)
        .toList();
  }

  private void write() {
    team.collection(team.ann, "till").insertOne(Document.of("sum", 1));
    team.collection(team.ann, "bank").updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));
  }

  @Test
  void fullDisk_lastsOverSeveralConnections_isReportedOnceOnEachSide() {
    TestDevice bob = team.join("bob");
    List<Problem> atAnn = listen(team.ann);
    List<Problem> atBob = listen(bob);
    bob.fillDisk();
    for (int connection = 0; connection < 3; connection++) {
      network.disconnectAll();
      write();
      team.connect();
      network.pass(Duration.ofHours(1));
    }

    assertThat(atBob).extracting(Problem::kind).containsExactly(Problem.Kind.STORE_FAILED);
    assertThat(atAnn).hasSize(1);
    assertThat(atAnn.get(0).peer()).contains(bob.peerId());
    assertThat(atAnn.get(0).message()).contains("disk is full");
    assertThat(ongoing(bob))
        .filteredOn(problem -> problem.direction() == Direction.PULL)
        .hasSize(4)
        .allMatch(problem -> problem.peer().orElseThrow().equals(team.ann.peerId()));

    bob.freeDisk();
    network.pass(Duration.ofMinutes(2));
    assertThat(ongoing(bob)).isEmpty();
    assertThat(ongoing(team.ann)).isEmpty();

    bob.fillDisk();
    write();
    network.pass(Duration.ofSeconds(1));
    assertThat(atBob).hasSize(2);
  }

  @Test
  void fullDisk_endsWithinSeconds_isNotReportedByThePeer() {
    TestDevice bob = team.join("bob");
    List<Problem> atAnn = listen(team.ann);
    team.connect();
    bob.fillDisk();
    write();
    network.pass(Duration.ofSeconds(10));
    bob.freeDisk();
    network.pass(Duration.ofMinutes(5));

    assertThat(team.sum(bob, "bank")).isEqualTo(1);
    assertThat(atAnn).isEmpty();
  }

  @Test
  void silentPeer_isCountedAsStallingButNotReported() {
    team.join("bob");
    team.connect();
    List<Problem> atAnn = listen(team.ann);
    network.pauseConnections(Duration.ofMinutes(5));
    write();
    network.pass(Duration.ofMinutes(10));

    assertThat(network.await(team.ann.pleach().replica().status()).offenders())
        .anyMatch(offender -> offender.causes().containsKey(FaultCause.STALLING));
    assertThat(atAnn).isEmpty();
    assertThat(ongoing(team.ann)).isEmpty();
  }

  @Test
  void fullQuota_isReportedOnceByTheHostWithTheRefusedDocument() {
    TestDevice host = network.device("host");
    host.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 20_000, 1));
    team.database(team.ann).hostAt(host.address().text(), "ann");
    network.settle();
    List<Problem> atHost = listen(host);
    byte[] bytes = new byte[30_000];
    new Random(1).nextBytes(bytes);
    team.collection(team.ann, "till").insertOne(Document.of("_id", "large", "photo", bytes));
    network.pass(Duration.ofMinutes(30));

    assertThat(atHost).hasSize(1).isEqualTo(ongoing(host));
    assertThat(atHost.get(0).message()).contains("quota is full");
    assertThat(atHost.get(0).document())
        .contains(team.collection(team.ann, "till").documentId("large"));
  }

  @Test
  void expiredInvite_isReportedOnceWithItsRemedy() {
    Invite invite = team.invite("bob", Role.WRITE);
    TestDevice bob = network.device("bob");
    network.disconnectAll();
    List<Problem> atAnn = listen(team.ann);
    bob.pleach().join(invite, "bob");
    team.ann.setClockOffset(Duration.ofDays(60));
    network.heal();
    network.pass(Duration.ofMinutes(30));

    assertThat(atAnn).hasSize(1).isEqualTo(ongoing(team.ann));
    assertThat(atAnn.get(0).message()).contains("new invite");
    assertThat(atAnn.get(0).peer()).contains(bob.peerId());
  }

  @Test
  void peerWithFullDisk_neverReturns_problemEndsAfterADay() {
    TestDevice bob = team.join("bob");
    team.connect();
    bob.fillDisk();
    write();
    network.pass(Duration.ofMinutes(5));
    bob.crash();
    network.pass(Duration.ofHours(1));
    assertThat(ongoing(team.ann)).isNotEmpty();

    network.pass(Duration.ofDays(1));

    assertThat(ongoing(team.ann)).isEmpty();
  }

  @Test
  void fullDisk_isFreedWhileTheSenderIsAway_endsTheRefusals() {
    TestDevice bob = team.join("bob");
    team.connect();
    bob.fillDisk();
    write();
    network.pass(Duration.ofMinutes(1));
    network.disconnectAll();
    bob.freeDisk();
    network.pass(Duration.ofHours(2));

    team.transfer(bob);

    assertThat(ongoing(bob)).isEmpty();
  }
}
