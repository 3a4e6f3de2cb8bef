package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a phone whose protocol level differs from that of the other devices. */
class IncompatiblePeerTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  /** The level of the other devices, as the phone sees it. */
  enum Peers {
    OLDER(1, SyncReason.OLDER_PEER, "upgrade the peer"),
    NEWER(-1, SyncReason.NEWER_PEER, "upgrade this device");

    final int offset;
    final SyncReason reason;
    final String remedy;

    Peers(int offset, SyncReason reason, String remedy) {
      this.offset = offset;
      this.reason = reason;
      this.remedy = remedy;
    }

    Peers opposite() {
      return this == OLDER ? NEWER : OLDER;
    }
  }

  private final TestNetwork network = TestNetwork.of(1);
  private final LevelChanger level = new LevelChanger();
  private final TestDevice phone = network.device("phone", level::install);
  private final TestDevice host =
      network
          .device("host")
          .onStart(
              pleach ->
                  pleach.hostFor(
                      new HostTerms(
                          (_, _) -> CompletableFuture.completedFuture(Optional.of("Ann")),
                          1L << 30,
                          100)));
  private final Database database =
      phone.pleach().privateDatabase("db", DatabaseOptions.defaults().withRecoveryLink(_ -> {}));

  @BeforeEach
  void host() {
    database.createCollection("notes").insertOne(Document.of("_id", "first"));
    database.hostAt(host.address().toString(), "token");
    network.settle();
  }

  @AfterEach
  void close() {
    network.close();
  }

  private void changeLevel(Peers peers) {
    network.disconnectAll();
    level.offset = peers.offset;
    network.heal();
    network.pass(WAIT);
  }

  private static List<Problem> problemsOf(TestDevice device) {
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

  private Database addMember(TestDevice device) {
    Database joined = device.pleach().join(database.members().invite(InviteTerms.of(Role.WRITE)));
    joined.awaitCollection("notes", WAIT);
    network.settle();
    return joined;
  }

  @ParameterizedTest
  @EnumSource
  void status_hostOfAnotherLevel_namesTheSideThatMustUpgrade(Peers peers) {
    changeLevel(peers);
    database.collection("notes").insertOne(Document.of("_id", "second"));

    SyncResult result = database.sync(WAIT);
    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.NO_PEER);
    assertThat(result.isDelivered()).isFalse();
    assertThat(result.unreachable().values()).singleElement().asString().endsWith(peers.remedy);
    SyncState state = database.syncState();
    assertThat(state.reason()).contains(peers.reason);
    assertThat(state.isSaved()).isFalse();
    assertThat(state.isCurrent()).isFalse();
    assertThat(phone.pleach().diagnose().writes())
        .singleElement()
        .satisfies(write -> assertThat(write.remedy()).isEqualTo(peers.reason.remedy()));
    assertThat(database.evictCollection("notes", UnsentChanges.KEEP)).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void problems_peerOfAnotherLevel_areReportedOnceOnEachSideAndAreNoFault(Peers peers) {
    List<Problem> ofPhone = problemsOf(phone);
    List<Problem> ofHost = problemsOf(host);

    changeLevel(peers);
    network.pass(Duration.ofHours(1));

    assertRefusal(ofPhone, host, peers);
    assertRefusal(ofHost, phone, peers.opposite());
    for (TestDevice device : List.of(phone, host)) {
      assertThat(network.await(device.pleach().replica().status()).offenders()).isEmpty();
    }
  }

  private static void assertRefusal(List<Problem> problems, TestDevice peer, Peers level) {
    assertThat(problems)
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.kind()).isEqualTo(Problem.Kind.INCOMPATIBLE_PEER);
              assertThat(problem.peer()).contains(peer.peerId());
              assertThat(problem.message()).endsWith(level.remedy);
            });
  }

  @Test
  void dials_userKeepsWriting_happenAboutOnceAMinuteForEachPeer() {
    addMember(network.device("laptop"));
    changeLevel(Peers.OLDER);
    level.connections = 0;

    for (int i = 0; i < 120; i++) {
      database.collection("notes").insertOne(Document.of("_id", i));
      network.pass(Duration.ofSeconds(10));
    }

    assertThat(level.connections).as("connections to two peers in 20 minutes").isBetween(30, 80);
  }

  @ParameterizedTest
  @EnumSource
  void sync_levelsBecomeEqual_resumesWithoutARestart(Peers peers) {
    changeLevel(peers);
    database.collection("notes").insertOne(Document.of("_id", "second"));
    network.pass(Duration.ofHours(1));

    level.offset = 0;
    network.pass(Duration.ofSeconds(90));

    assertThat(database.syncState().isSaved()).isTrue();
    assertThat(database.syncState().reason()).isEmpty();
    assertThat(phone.pleach().replica().ongoingProblems()).isEmpty();
    assertThat(host.pleach().replica().ongoingProblems()).isEmpty();
  }

  @Test
  void syncAndHostAt_rightAfterTheUpgrade_succeed() {
    changeLevel(Peers.OLDER);
    network.pass(Duration.ofSeconds(20));
    level.offset = 0;
    assertThat(database.sync(WAIT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);

    changeLevel(Peers.OLDER);
    network.pass(Duration.ofSeconds(20));
    level.offset = 0;
    assertThat(database.hostAt(host.address().toString(), "token").name()).isEqualTo("Ann");
  }

  @Test
  void syncState_refusedPeerStaysAway_reportsNoRouteAgain() {
    changeLevel(Peers.OLDER);

    host.stop();
    network.pass(Duration.ofMinutes(6));

    assertThat(database.syncState().reason()).contains(SyncReason.NO_ROUTE);
    assertThat(phone.pleach().replica().ongoingProblems())
        .allMatch(ongoing -> ongoing.problem().kind() == Problem.Kind.DIAL_FAILED);
  }

  @ParameterizedTest
  @EnumSource
  void hosting_hostOfAnotherLevel_failsWithTheRemedy(Peers peers) {
    changeLevel(peers);
    Database other = phone.pleach().privateDatabase("other");
    String address = host.address().toString();

    assertThatThrownBy(() -> other.hostAt(address, "token"))
        .isInstanceOf(NotHostedException.class)
        .hasMessageEndingWith(peers.remedy);
    assertThatThrownBy(() -> database.stopHostingAt(address, "token", UnsentChanges.KEEP))
        .isInstanceOf(NotHostedException.class)
        .hasMessageEndingWith(peers.remedy);
  }

  @ParameterizedTest
  @EnumSource
  void join_inviterOfAnotherLevel_namesTheSideThatMustUpgrade(Peers peers) {
    TestDevice bob = network.device("bob");
    changeLevel(peers);
    Database club = bob.pleach().privateDatabase("club");
    Database board = bob.pleach().publicDatabase("board");

    Database joined = phone.pleach().join(club.members().invite(InviteTerms.of(Role.WRITE)));
    Database joinedBoard = phone.pleach().join(board.invite());

    for (Database one : List.of(joined, joinedBoard)) {
      assertThatThrownBy(() -> one.awaitCollection("notes", WAIT))
          .hasMessageContaining(peers.reason.remedy());
      assertThat(one.syncState().isComplete()).isFalse();
    }
    assertThat(joined.members().joinFailure()).get().asString().contains(peers.reason.remedy());
  }

  @Test
  void sync_hostSyncsButAMemberIsRefused_isPartialAndDelivered() {
    TestDevice laptop = network.device("laptop");
    Database onLaptop = addMember(laptop);
    changeLevel(Peers.NEWER);
    onLaptop.collection("notes").insertOne(Document.of("_id", "second"));

    SyncResult result = onLaptop.sync(WAIT);

    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(result.unreachable().values())
        .singleElement()
        .asString()
        .endsWith("upgrade the peer");
    assertThat(result.isDelivered()).isTrue();
    assertThat(onLaptop.syncState().reason()).isEmpty();
  }

  @Test
  void status_outsiderOfAnotherLevel_isUnaffected() {
    LevelChanger ofOutsider = new LevelChanger();
    ofOutsider.offset = 1;
    TestDevice outsider = network.device("outsider", ofOutsider::install);
    network.await(outsider.pleach().replica().connect(phone.address()));

    assertThat(database.sync(WAIT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
    host.stop();
    network.pass(WAIT);
    assertThat(database.syncState().reason()).contains(SyncReason.NO_ROUTE);
  }
}
