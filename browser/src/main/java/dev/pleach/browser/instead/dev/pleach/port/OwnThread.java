package dev.pleach.browser.instead.dev.pleach.port;

import dev.pleach.browser.page.EventLoop;
import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;
import java.util.function.Consumer;

/**
 * Replaces the scheduler that has its own thread with the page's event loop, which logs failures.
 */
public final class OwnThread implements ForwardingScheduler {
  private final EventLoop loop = new EventLoop();

  /** Has the same parameters as the constructor that it replaces. */
  public OwnThread(String name, Consumer<Throwable> failures) {}

  @Override
  public Scheduler inner() {
    return loop;
  }
}
