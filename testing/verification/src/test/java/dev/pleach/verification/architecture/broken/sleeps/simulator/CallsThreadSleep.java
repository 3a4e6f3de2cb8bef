package dev.pleach.verification.architecture.broken.sleeps.simulator;

/** A class that violates the rules by sleeping instead of waiting for an event. */
public final class CallsThreadSleep {
  public void sleepBriefly() throws InterruptedException {
    Thread.sleep(1);
  }
}
