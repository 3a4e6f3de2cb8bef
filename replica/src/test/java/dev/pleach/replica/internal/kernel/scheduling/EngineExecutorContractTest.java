package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.testkit.tck.SchedulerTck;

/**
 * Tests {@link EngineExecutor} against the scheduler contract, on top of {@link
 * Scheduler#onOwnThread}, which all workers use too.
 */
class EngineExecutorContractTest extends SchedulerTck {
  @Override
  protected Scheduler create() {
    return new EngineExecutor(Scheduler.onOwnThread("engine", failure -> {}), Ticker.system());
  }
}
