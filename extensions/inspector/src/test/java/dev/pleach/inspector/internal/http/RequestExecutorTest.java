package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the limit, the read timeout and the platform threads of {@link RequestExecutor}. */
class RequestExecutorTest {
  private final RequestExecutor executor =
      RequestExecutor.onVirtualThreads(2, Duration.ofMillis(20));

  @AfterEach
  void close() {
    executor.close();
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
  void execute_limitReached_runsTheRequestLater() throws InterruptedException {
    CountDownLatch started = new CountDownLatch(2);
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    CompletableFuture<Boolean> queued = new CompletableFuture<>();
    for (int i = 0; i < 2; i++) {
      executor.execute(
          () -> {
            started.countDown();
            released.join();
          });
    }
    started.await();
    executor.execute(() -> queued.complete(released.isDone()));
    released.complete(true);
    assertThat(queued.join()).isTrue();
  }

  @Test
  void runOnPlatformThread_bodyNeverArrives_isInterrupted() {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    executor.execute(
        () -> {
          try {
            executor.runOnPlatformThread(() -> awaitInterrupt(interrupted));
          } catch (IOException e) {
            interrupted.complete(e instanceof InterruptedIOException); // The timeout came first.
          }
        });
    assertThat(interrupted.join()).isTrue();
  }

  @Test
  void runOnPlatformThread_callerIsInterrupted_interruptsTheTaskAndWaitsForIt() {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    assertThatThrownBy(
            () ->
                executor.runOnPlatformThread(
                    () -> {
                      caller.interrupt();
                      awaitInterrupt(interrupted);
                    }))
        .isInstanceOf(InterruptedIOException.class);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(interrupted).isCompletedWithValue(true);
  }

  @Test
  void runOnPlatformThread_taskFails_throwsTheSameException() {
    IOException failure = new IOException("the client has disconnected");

    assertThatThrownBy(
            () ->
                executor.runOnPlatformThread(
                    () -> {
                      throw failure;
                    }))
        .isSameAs(failure);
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
