package dev.pleach.simulator;

import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Transport;
import dev.pleach.simulator.internal.runtime.Incarnation;
import dev.pleach.simulator.internal.runtime.SimulatedScheduler;
import java.util.function.Consumer;

/**
 * Provides the scheduler and the transport for one run of a program, from its start until it stops
 * or crashes. Blocking calls on the scheduler advance virtual time. Not thread-safe.
 */
public final class SimulatedProcess {
  private final Incarnation incarnation;
  private final Scheduler scheduler;
  private final SimulatedTransport transport;

  /**
   * Creates a process whose transport is not yet started.
   *
   * @param uncaught receives the exceptions that tasks and transport listeners throw
   */
  public SimulatedProcess(SimulatedNetwork network, PeerId self, Consumer<Throwable> uncaught) {
    this.incarnation = new Incarnation(uncaught);
    this.scheduler = new SimulatedScheduler(network.timeline(), incarnation);
    this.transport = network.transport(self, incarnation);
  }

  /** Returns the scheduler of the engine. */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** Returns the transport. */
  public Transport transport() {
    return transport;
  }

  /**
   * Runs a callback of the process now, unless the process has ended, and reports its exception.
   */
  public void call(Runnable callback) {
    incarnation.runIfAlive(callback);
  }

  /** Returns true until {@link #kill} is called. */
  public boolean isAlive() {
    return incarnation.isAlive();
  }

  /** Drops all tasks and connections, and ends blocked calls with {@link ProcessEndedException}. */
  public void kill() {
    transport.crash();
  }
}
