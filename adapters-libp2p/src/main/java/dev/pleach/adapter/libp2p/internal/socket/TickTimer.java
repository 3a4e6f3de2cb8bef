package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.stream.Link;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ticks one link shortly after each activity, and then only when the link has a deadline. Must be
 * used only on the link's event loop.
 */
final class TickTimer {
  private final EventLoop loop;
  private final LongSupplier tick;
  private @Nullable Future<?> timer;
  private boolean isSoon;
  private boolean isStopped;

  /**
   * Creates an idle timer.
   *
   * @param tick ticks the link, and returns the milliseconds until the next tick
   */
  TickTimer(EventLoop loop, LongSupplier tick) {
    this.loop = loop;
    this.tick = tick;
  }

  /** Reports input or output, which may have created an earlier deadline. */
  void onActivity() {
    if (!isSoon) {
      schedule(Link.TICK_MILLIS);
    }
  }

  void stop() {
    isStopped = true;
    cancel();
  }

  private void cancel() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void schedule(long millis) {
    cancel();
    if (!isStopped) {
      isSoon = millis <= Link.TICK_MILLIS;
      timer = loop.schedule(this::run, millis, TimeUnit.MILLISECONDS);
    }
  }

  private void run() {
    timer = null;
    isSoon = true; // The output of the tick is no new activity.
    schedule(tick.getAsLong());
  }
}
