package dev.pleach.mvds;

import dev.pleach.dag.Digest;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a group's log to one listener and tracks the listener's position in the log. After the
 * subscription has been set up, all delivery runs on the serial executor.
 */
final class Subscriber implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(Subscriber.class);

  /** The maximum number of messages that are delivered before the executor runs other tasks. */
  static final int MESSAGES_PER_TURN_MAX = 64;

  private final Digest group;
  private final MessageListener listener;
  private final Scheduler lane;
  private final LongFunction<List<Message>> log;
  private final Consumer<Subscriber> onClose;
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private long heard;
  private volatile boolean isClosed;

  Subscriber(
      Digest group,
      long after,
      MessageListener listener,
      Scheduler lane,
      LongFunction<List<Message>> log,
      Consumer<Subscriber> onClose) {
    this.group = group;
    this.heard = after;
    this.listener = listener;
    this.lane = lane;
    this.log = log;
    this.onClose = onClose;
  }

  Digest group() {
    return group;
  }

  /** Schedules a delivery because the log may have new messages. Thread-safe. */
  void wake() {
    if (isWoken.compareAndSet(false, true)) {
      lane.run(this::turn);
    }
  }

  private void turn() {
    isWoken.set(false);
    if (isClosed) {
      return;
    }
    List<Message> messages = read();
    for (Message message : messages) {
      heard = message.number();
      tell(told -> told.message(message));
    }
    if (messages.size() == MESSAGES_PER_TURN_MAX) {
      wake();
    }
  }

  private List<Message> read() {
    try {
      return log.apply(heard);
    } catch (StoreException e) {
      if (isClosed) {
        return List.of(); // the messenger was closed, and then its store
      }
      throw e;
    }
  }

  void tell(Consumer<MessageListener> news) {
    if (isClosed) {
      return;
    }
    try {
      news.accept(listener);
    } catch (RuntimeException e) {
      LOG.error("a listener of the group {} failed", group.hex(), e);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    onClose.accept(this);
  }
}
