package org.teavm.classlib.java.util.concurrent.locks;

/** Declares the part of {@code Lock} that Pleach uses. */
public interface TLock {
  void lock();

  void lockInterruptibly();

  void unlock();

  boolean tryLock();
}
