package dev.pleach.browser.instead.dev.pleach.docdb.internal.executor;

import dev.pleach.browser.page.EventLoop;
import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;

/** Replaces the engine thread with the event loop of the web page. */
public final class EngineThread implements ForwardingScheduler, AutoCloseable {
  private final EventLoop loop = new EventLoop();

  @Override
  public Scheduler inner() {
    return loop;
  }

  @Override
  public void close() {}
}
