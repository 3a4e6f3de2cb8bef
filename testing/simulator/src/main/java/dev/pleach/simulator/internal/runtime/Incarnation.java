package dev.pleach.simulator.internal.runtime;

import java.util.function.Consumer;

/**
 * Guards the calls into a peer during one run, from a start until a stop or crash. Every external
 * call passes through this class, so no call reaches the peer after the run has ended, and every
 * exception is reported.
 */
public final class Incarnation {
  private final Consumer<? super Throwable> uncaught;
  private boolean alive = true;

  public Incarnation(Consumer<? super Throwable> uncaught) {
    this.uncaught = uncaught;
  }

  public boolean isAlive() {
    return alive;
  }

  public void end() {
    alive = false;
  }

  /**
   * Runs a call into the peer if the run has not ended. An exception that is caused by a crash
   * during the call is ignored.
   */
  public void runIfAlive(Runnable call) {
    if (!alive) {
      return;
    }
    try {
      call.run();
    } catch (RuntimeException | Error e) {
      if (alive) {
        uncaught.accept(e);
      }
    }
  }
}
