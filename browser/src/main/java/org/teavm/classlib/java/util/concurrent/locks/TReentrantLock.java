package org.teavm.classlib.java.util.concurrent.locks;

/**
 * Implements {@code ReentrantLock} as a lock that does nothing, because a web page has only one
 * thread.
 */
public class TReentrantLock implements TLock {
  public TReentrantLock() {}

  public TReentrantLock(boolean fair) {}

  @Override
  public void lock() {}

  @Override
  public void lockInterruptibly() {}

  @Override
  public void unlock() {}

  @Override
  public boolean tryLock() {
    return true;
  }
}
