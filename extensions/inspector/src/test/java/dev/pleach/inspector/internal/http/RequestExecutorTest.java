package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the read timeout of {@link RequestExecutor}. */
class RequestExecutorTest {
  private final RequestExecutor executor = new RequestExecutor(2, Duration.ofMillis(20));

  @AfterEach
  void close() {
    executor.shutdownNow();
  }

  /** Blocks until the thread is interrupted, and then completes the future with true. */
  private static void awaitInterrupt(CompletableFuture<Boolean> interrupted) {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      interrupted.complete(true);
    }
  }

  @Test
  void execute_requestNeverArrives_isInterrupted() {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    executor.execute(() -> awaitInterrupt(interrupted));
    assertThat(interrupted.join()).isTrue();
  }

  @Test
  void execute_requestReceived_isNotInterrupted() {
    CompletableFuture<Boolean> slow = new CompletableFuture<>();
    CompletableFuture<Boolean> stuck = new CompletableFuture<>();
    executor.execute(
        () -> {
          executor.markReceived();
          slow.complete(!stuck.join() || Thread.currentThread().isInterrupted());
        });
    executor.execute(() -> awaitInterrupt(stuck));
    assertThat(slow.join()).as("it was interrupted").isFalse();
  }

  @Test
  void execute_allThreadsBusy_runsTheRequestLater() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    CompletableFuture<Boolean> queued = new CompletableFuture<>();
    executor.execute(released::join);
    executor.execute(released::join);
    executor.execute(() -> queued.complete(released.isDone()));
    released.complete(true);
    assertThat(queued.join()).isTrue();
  }

  @Test
  void withReadTimeout_interruptsOnlyWhenDataStops() {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    InputStream body =
        new ByteArrayInputStream(new byte[3]) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            if (available() == 0) {
              awaitInterrupt(interrupted);
            }
            return super.read(into, from, 1);
          }
        };
    CompletableFuture<Integer> read = new CompletableFuture<>();
    executor.execute(
        () -> {
          try (InputStream in = executor.withReadTimeout(body)) {
            read.complete(in.readAllBytes().length);
          } catch (IOException e) {
            read.completeExceptionally(e);
          }
        });
    assertThat(read.join()).isEqualTo(3);
    assertThat(interrupted.join()).isTrue();
  }
}
