package dev.pleach.verification.architecture.broken.portsupport.port.support;

/** A support class that only adapters may use. */
public final class Threads {
  public int count() {
    return 2;
  }
}
