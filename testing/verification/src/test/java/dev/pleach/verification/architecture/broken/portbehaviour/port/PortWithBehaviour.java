package dev.pleach.verification.architecture.broken.portbehaviour.port;

/** A class that violates the rules by implementing behaviour in the port package. */
public final class PortWithBehaviour {
  public int answer() {
    return 42;
  }
}
