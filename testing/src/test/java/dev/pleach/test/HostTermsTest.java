package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.HostTerms;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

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
      host.pleach().hostFor(new HostTerms((peer, token) -> answers.remove(), 1_000_000, 1));

      assertThat(team.database(team.ann).hostAt(host.address().text(), "token").databases())
          .isOne();
    }
  }
}
