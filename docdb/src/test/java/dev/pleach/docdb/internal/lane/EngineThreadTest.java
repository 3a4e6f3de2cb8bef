package dev.pleach.docdb.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests how {@link EngineThread} runs work on a worker thread and cancels timers. */
class EngineThreadTest {
  private final CompletableFuture<Void> begun = new CompletableFuture<>();

  @Test
  void beside_whileTheOtherThreadIsBusy_isDoneByWhoeverAsks() {
    try (EngineThread thread = new EngineThread()) {
      CompletableFuture<Void> goOn = new CompletableFuture<>();
      Supplier<Thread> first =
          thread.beside(
              () -> {
                begun.complete(null);
                goOn.join();
                return Thread.currentThread();
              });
      Supplier<Thread> second = thread.beside(Thread::currentThread);
      begun.join();

      assertThat(second.get()).isSameAs(Thread.currentThread());
      goOn.complete(null);
      assertThat(first.get()).isNotSameAs(Thread.currentThread());
    }
  }

  @Test
  void beside_workThatThrows_throwsAtWhoeverAsks() {
    try (EngineThread thread = new EngineThread()) {
      RuntimeException failure = new IllegalArgumentException("of the work");
      Supplier<String> result =
          thread.beside(
              () -> {
                begun.complete(null);
                throw failure;
              });
      begun.join();

      assertThatThrownBy(result::get).isSameAs(failure);
    }
  }

  @Test
  void runAfter_cancelledWhileDueBehindAnotherTask_doesNotRun() {
    try (EngineThread thread = new EngineThread()) {
      CompletableFuture<Void> release = new CompletableFuture<>();
      CompletableFuture<String> first = new CompletableFuture<>();
      thread.run(release::join);
      Scheduler.Cancellation timer =
          thread.runAfter(Duration.ZERO, () -> first.complete("cancelled"));
      // Gives an implementation with a separate timer thread the time to queue the task.
      thread
          .newWorker("test", failure -> {})
          .runAfter(Duration.ofMillis(50), () -> begun.complete(null));
      begun.join();

      timer.cancel();
      thread.run(() -> first.complete("next"));
      release.complete(null);

      assertThat(first.join()).isEqualTo("next");
    }
  }

  @Test
  void beside_afterTheEnd_isDoneByWhoeverAsks() {
    EngineThread thread = new EngineThread();
    thread.close();

    assertThat(thread.beside(() -> "done").get()).isEqualTo("done");
  }
}
