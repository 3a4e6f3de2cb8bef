package dev.pleach.browser.instead.dev.pleach.port.support;

import dev.pleach.browser.page.EventLoop;

/** Replaces the callback threads with the page's event loop. */
public final class CallbackThreads implements java.util.concurrent.Executor, AutoCloseable {
  public CallbackThreads(String name) {}

  @Override
  public void execute(Runnable task) {
    EventLoop.execute(task);
  }

  @Override
  public void close() {}
}
