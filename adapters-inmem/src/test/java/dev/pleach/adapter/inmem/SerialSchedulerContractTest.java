package dev.pleach.adapter.inmem;

import dev.pleach.port.Scheduler;
import dev.pleach.testkit.tck.SchedulerTck;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;

/** Tests {@link SerialScheduler} against the scheduler contract. */
class SerialSchedulerContractTest extends SchedulerTck {
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);

  @Override
  protected Scheduler create() {
    return SerialScheduler.over(threads);
  }

  @AfterEach
  void shutDown() {
    threads.shutdownNow();
  }
}
