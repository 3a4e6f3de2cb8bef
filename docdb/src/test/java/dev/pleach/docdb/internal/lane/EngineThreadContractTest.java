package dev.pleach.docdb.internal.lane;

import dev.pleach.port.Scheduler;
import dev.pleach.testkit.tck.SchedulerTck;
import org.junit.jupiter.api.AfterEach;

/** Checks the scheduler that a {@code Pleach} uses by default, with its decorator. */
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
