package dev.pleach.verification.architecture.broken.portsupport.replica;

import dev.pleach.verification.architecture.broken.portsupport.port.support.Threads;

/**
 * An engine class that violates the rules by using the thread support of adapters. The engine must
 * not own threads.
 */
public final class OwnsThreads {
  public int count() {
    return new Threads().count();
  }
}
