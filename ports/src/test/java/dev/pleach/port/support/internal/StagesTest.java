package dev.pleach.port.support.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.TransportException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

class StagesTest {
  private static void fail() {
    throw new IllegalStateException("the action is broken");
  }

  @Test
  void eachMethod_actionThrows_logsAnError() {
    List<Runnable> calls =
        List.of(
            () -> Stages.ignore(completedFuture(1).thenRun(StagesTest::fail).thenRun(() -> {})),
            () -> Stages.onEnd(completedFuture(1), (result, failure) -> fail()),
            () -> Stages.onEnd(failedFuture(new TransportException("")), (any, failure) -> fail()),
            () -> Stages.onResult(completedFuture(1), result -> fail()),
            () -> Stages.onSuccess(completedFuture(1), StagesTest::fail));

    for (Runnable call : calls) {
      assertThat(logOf(call)).contains("ERROR", "IllegalStateException: the action is broken");
    }
  }

  @Test
  void ignore_expectedFailure_logsNoError() {
    assertThat(logOf(() -> Stages.ignore(failedFuture(new TransportException("no route")))))
        .isEmpty();
    assertThat(logOf(() -> Stages.ignore(failedFuture(new CancellationException())))).isEmpty();
  }

  @Test
  void actions_stageFails_leaveTheFailureToItsReader() {
    var invalid = new IllegalArgumentException("the caller receives this exception");
    List<Object> seen = new ArrayList<>();

    String log =
        logOf(
            () -> {
              Stages.onEnd(failedFuture(invalid), (result, failure) -> seen.add(failure));
              Stages.onResult(failedFuture(invalid), seen::add);
              Stages.onSuccess(failedFuture(invalid), () -> seen.add("success"));
            });

    assertThat(seen).containsExactly(invalid);
    assertThat(log).isEmpty();
  }

  private static String logOf(Runnable call) {
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      call.run();
    } finally {
      System.setErr(original);
    }
    return printed.toString(UTF_8);
  }
}
