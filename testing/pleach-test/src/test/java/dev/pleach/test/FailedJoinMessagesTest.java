package dev.pleach.test;

import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that each call that fails because of a failed join names that cause first. */
class FailedJoinMessagesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final TestNetwork network = TestNetwork.of(1);
  private final Database shared = network.device("ann").pleach().privateDatabase("notes");
  private Invite invite;

  @BeforeEach
  void createInvite() {
    shared.createCollection("notes");
    invite = shared.members().invite(InviteTerms.of(Role.ADMIN).withName("bob"));
  }

  @AfterEach
  void close() {
    network.close();
  }

  private Database join(String device) {
    Database joined = network.device(device).pleach().join(invite);
    network.settle();
    return joined;
  }

  private static void assertCallsName(String cause, Database joined) {
    Map<String, ThrowingCallable> calls =
        Map.of(
            "awaitCollection", () -> joined.awaitCollection("notes", TIMEOUT),
            "awaitInitialSync", () -> joined.awaitInitialSync("notes", TIMEOUT),
            "collection", () -> joined.collection("notes"),
            "insertOne", () -> joined.createCollection("notes").insertOne(Document.of("n", 1)),
            "rules", () -> joined.rules("notes"),
            "drop", () -> joined.dropCollectionEverywhere("notes"),
            "invite", () -> joined.members().invite(InviteTerms.of(Role.READ)));
    SoftAssertions softly = new SoftAssertions();
    calls.forEach(
        (name, call) ->
            softly
                .assertThat(String.valueOf(catchThrowable(call)))
                .as(name)
                .containsIgnoringCase("Exception: " + cause));
    softly.assertAll();
  }

  @Test
  void calls_usedInvite_nameTheCauseFirst() {
    join("carol");

    assertCallsName("the invite was already used", join("bob"));
  }

  @Test
  void calls_revokedInvite_nameTheCauseFirst() {
    shared.members().revoke("bob");

    assertCallsName("the invite was already used or revoked", join("bob"));
  }

  @Test
  void calls_expiredInvite_nameTheCauseFirst() {
    network.pass(Duration.ofDays(8));

    assertCallsName("the invite has expired", join("bob"));
  }
}
