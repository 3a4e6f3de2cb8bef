package dev.pleach.docdb.internal.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests how {@link EngineThread} runs work on a worker thread and cancels timers. */
class EngineThreadTest {
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  @Test
  void offloadedWork_workerThreadIsBusy_runsOnCallingThread() {
    try (EngineThread thread = new EngineThread()) {
      CompletableFuture<Void> proceed = new CompletableFuture<>();
      Supplier<Thread> first =
          thread.beside(
              () -> {
                started.complete(null);
                proceed.join();
                return Thread.currentThread();
              });
      Supplier<Thread> second = thread.beside(Thread::currentThread);
      started.join();

      assertThat(second.get()).isSameAs(Thread.currentThread());
      proceed.complete(null);
      assertThat(first.get()).isNotSameAs(Thread.currentThread());
    }
  }

  @Test
  void offloadedWork_throws_exceptionReachesCaller() {
    try (EngineThread thread = new EngineThread()) {
      RuntimeException failure = new IllegalArgumentException("of the work");
      Supplier<String> result =
          thread.beside(
              () -> {
                started.complete(null);
                throw failure;
              });
      started.join();

      assertThatThrownBy(result::get).isSameAs(failure);
    }
  }

  @Test
  void runAfter_cancelledWhileQueuedAfterAnotherTask_doesNotRun() {
    try (EngineThread thread = new EngineThread()) {
      CompletableFuture<Void> release = new CompletableFuture<>();
      CompletableFuture<String> first = new CompletableFuture<>();
      thread.run(release::join);
      Scheduler.Cancellation timer =
          thread.runAfter(Duration.ZERO, () -> first.complete("cancelled"));
      // Gives an implementation with a separate timer thread the time to queue the task.
      thread
          .newWorker("test", failure -> {})
          .runAfter(Duration.ofMillis(50), () -> started.complete(null));
      started.join();

      timer.cancel();
      thread.run(() -> first.complete("next"));
      release.complete(null);

      assertThat(first.join()).isEqualTo("next");
    }
  }

  @Test
  void offloadedWork_afterClose_runsOnCallingThread() {
    EngineThread thread = new EngineThread();
    thread.close();

    assertThat(thread.beside(() -> "done").get()).isEqualTo("done");
  }
}
