package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.UnsentChanges;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a host frees the quota of the collections that the host no longer stores. */
@Tag("long")
class HostQuotaTest {
  private static final int QUOTA = 300_000;
  private static final int KEPT_BYTES = 50_000;

  /** An upper bound for the catalogue, the member log and the headers of blocks. */
  private static final int OVERHEAD_BYTES = 10_000;

  private final Random random = new Random(1);

  /** A private database compresses its blocks, so the data must be incompressible. */
  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Returns a host with 50 KB in "bank", and with 200 KB in more than one page of "till". */
  private TestDevice addHost(Team team) {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), QUOTA, 1);
    TestDevice host = team.network.device("host").onStart(pleach -> pleach.hostFor(terms));
    team.collection(team.ann, "bank").insertOne(Document.of("data", randomBytes(KEPT_BYTES)));
    team.collection(team.ann, "till")
        .insertMany(
            IntStream.range(0, 100)
                .mapToObj(id -> Document.of("_id", id, "data", randomBytes(2_000)))
                .toList());
    team.database(team.ann).hostAt(host.address().text(), "ann");
    team.network.settle();
    assertThat(usedBytes(host)).isGreaterThan(250_000);
    return host;
  }

  private static long usedBytes(TestDevice host) {
    return host.pleach().hostedUsers().get(0).bytes();
  }

  private static void assertUsed(TestDevice host, long bytes) {
    assertThat(usedBytes(host)).isBetween(bytes, bytes + OVERHEAD_BYTES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eraseCollection_quotaIsFull_admitsTheRefusedEdit(boolean isPrivate) {
    try (Team team = Team.withRecoveryLink(isPrivate)) {
      TestDevice host = addHost(team);
      team.collection(team.ann, "bank").insertOne(Document.of("data", randomBytes(100_000)));
      team.network.pass(Duration.ofMinutes(1));
      assertThat(team.database(team.ann).syncState().isSaved()).isFalse();

      team.database(team.ann).eraseCollection("till");
      team.network.pass(Duration.ofMinutes(10));

      assertThat(team.database(team.ann).syncState().isSaved()).isTrue();
      assertUsed(host, KEPT_BYTES + 100_000);
      host.restart();
      assertUsed(host, KEPT_BYTES + 100_000);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eraseCollection_droppedBeforeARestartOfTheHost_freesTheQuota(boolean isPrivate) {
    try (Team team = Team.withRecoveryLink(isPrivate)) {
      TestDevice host = addHost(team);
      team.database(team.ann).dropCollectionEverywhere("till");
      team.network.settle();
      host.restart();

      team.database(team.ann).eraseCollection("till");
      team.network.pass(Duration.ofMinutes(2));

      assertUsed(host, KEPT_BYTES);
    }
  }

  @ParameterizedTest
  @EnumSource(UnsentChanges.class)
  void evictCollection_onTheHost_freesTheQuota(UnsentChanges unsent) {
    try (Team team = new Team(false)) {
      TestDevice host = addHost(team);

      team.database(host).evictCollection("till", unsent);
      team.network.settle();

      assertUsed(host, KEPT_BYTES);
    }
  }

  @Test
  void hostAt_afterStopHostingAt_countsTheDatabaseAgain() {
    try (Team team = new Team(true)) {
      TestDevice host = addHost(team);
      team.database(team.ann).stopHostingAt(host.address().text(), "ann", UnsentChanges.KEEP);
      team.network.settle();
      assertThat(host.pleach().hostedUsers()).isEmpty();
      team.database(team.ann).hostAt(host.address().text(), "ann");
      team.network.settle();
      assertThat(usedBytes(host)).isBetween(250_000L, (long) QUOTA);
    }
  }
}
