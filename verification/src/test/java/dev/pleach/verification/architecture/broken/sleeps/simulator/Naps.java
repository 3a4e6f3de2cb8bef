package dev.pleach.verification.architecture.broken.sleeps.simulator;

/** A class that violates the rules by sleeping instead of waiting for an event. */
public final class Naps {
  public void nap() throws InterruptedException {
    Thread.sleep(1);
  }
}
