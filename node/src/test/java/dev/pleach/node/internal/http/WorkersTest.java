package dev.pleach.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the read timeout of {@link Workers}. */
class WorkersTest {
  private final Workers workers = new Workers(2, Duration.ofMillis(20));

  @AfterEach
  void close() {
    workers.shutdownNow();
  }

  /** Blocks until the thread is interrupted, and then completes the future with true. */
  private static void awaitInterrupt(CompletableFuture<Boolean> seen) {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      seen.complete(true);
    }
  }

  @Test
  void requestThatDoesNotCome_isGivenUp() {
    CompletableFuture<Boolean> seen = new CompletableFuture<>();
    workers.execute(() -> awaitInterrupt(seen));
    assertThat(seen.join()).isTrue();
  }

  @Test
  void requestThatHasCome_mayTakeItsTime_whileAnotherIsGivenUp() {
    CompletableFuture<Boolean> slow = new CompletableFuture<>();
    CompletableFuture<Boolean> stuck = new CompletableFuture<>();
    workers.execute(
        () -> {
          workers.received();
          slow.complete(!stuck.join() || Thread.currentThread().isInterrupted());
        });
    workers.execute(() -> awaitInterrupt(stuck));
    assertThat(slow.join()).as("it was interrupted").isFalse();
  }

  @Test
  void longBody_isGivenUp_onlyWhereNothingMoreComes() {
    CompletableFuture<Boolean> seen = new CompletableFuture<>();
    InputStream body =
        new ByteArrayInputStream(new byte[3]) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            if (available() == 0) {
              awaitInterrupt(seen);
            }
            return super.read(into, from, 1);
          }
        };
    CompletableFuture<Integer> read = new CompletableFuture<>();
    workers.execute(
        () -> {
          try (InputStream in = workers.longBody(body)) {
            read.complete(in.readAllBytes().length);
          } catch (IOException e) {
            read.completeExceptionally(e);
          }
        });
    assertThat(read.join()).isEqualTo(3);
    assertThat(seen.join()).isTrue();
  }
}
