package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostTermsTest {
  @Test
  void hostAt_firstAuthenticationNeverAnswers_succeedsAtALaterAttempt() {
    try (Team team = new Team(false)) {
      Deque<CompletionStage<Optional<String>>> answers =
          new ArrayDeque<>(
              List.of(
                  new CompletableFuture<>(),
                  CompletableFuture.completedFuture(Optional.of("ann"))));
      TestDevice host = team.network.device("host");
      host.pleach()
          .hostFor(
              new HostTerms(
                  (peer, token) ->
                      answers.isEmpty()
                          ? CompletableFuture.completedFuture(Optional.empty())
                          : answers.remove(),
                  1_000_000,
                  1));

      assertThat(team.database(team.ann).hostAt(host.address().text(), "token").databases())
          .isOne();
    }
  }

  private static TestDevice host(Team team, long quota) {
    TestDevice host = team.network.device("host");
    host.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), quota, 1));
    return host;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hostAt_returnsAfterTheHostHasStoredTheData(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice host = host(team, 1_000_000);
      DocumentId account = team.collection(team.ann, "till").documentId("x");

      HostedUser user = team.database(team.ann).hostAt(host.address().text(), "ann");
      team.network.disconnectAll();

      assertThat(user.bytes()).isPositive();
      assertThat(team.network.await(host.pleach().replica().heads(account)).isEmpty()).isFalse();
    }
  }

  @Test
  void hostAt_dataExceedsTheQuota_reportsFull() {
    try (Team team = new Team(false)) {
      team.collection(team.ann, "till").insertOne(Document.of("text", "x".repeat(5_000)));

      assertThat(team.database(team.ann).hostAt(host(team, 2_000).address().text(), "ann").isFull())
          .isTrue();
    }
  }

  @Test
  void hostAt_hostKeepsAttachments_returnsAfterTheHostHasFetchedThem() throws IOException {
    try (Team team = new Team(false)) {
      Attachment video =
          team.ann
              .pleach()
              .attachments()
              .put(new ByteArrayInputStream(new byte[2_000_000]), "video/mp4");
      team.collection(team.ann, "till").insertOne(Document.of("video", video));
      TestDevice host = team.network.device("host", options -> options.keepsAttachments(true));
      host(team, 10_000_000);

      team.database(team.ann).hostAt(host.address().text(), "ann");

      assertThat(host.pleach().attachments().isLocal(video)).isTrue();
    }
  }
}
