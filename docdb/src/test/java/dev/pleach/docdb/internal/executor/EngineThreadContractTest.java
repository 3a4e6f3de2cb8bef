package dev.pleach.docdb.internal.executor;

import dev.pleach.port.Scheduler;
import dev.pleach.testkit.tck.SchedulerTck;
import org.junit.jupiter.api.AfterEach;

/**
 * Tests the default scheduler of {@code Pleach}, together with its decorator, against the scheduler
 * contract.
 */
class EngineThreadContractTest extends SchedulerTck {
  private final EngineThread thread = new EngineThread();

  @Override
  protected Scheduler create() {
    return new TrackingScheduler(thread);
  }

  @AfterEach
  void close() {
    thread.close();
  }
}
