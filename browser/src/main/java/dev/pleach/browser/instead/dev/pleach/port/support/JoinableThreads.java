package dev.pleach.browser.instead.dev.pleach.port.support;

/**
 * Replaces the thread factory with one that creates no threads. A web page has one thread and never
 * joins another. If a join were reachable, TeaVM would turn all its callers into coroutines.
 */
public final class JoinableThreads implements java.util.concurrent.ThreadFactory {
  public JoinableThreads(String name) {}

  @Override
  public Thread newThread(Runnable task) {
    throw new IllegalStateException("a web page cannot create threads");
  }

  public void join(int secondsMax) {}
}
