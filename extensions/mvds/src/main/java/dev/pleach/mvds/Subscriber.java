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
import org.slf4j.helpers.NOPLogger;

/**
 * Delivers a group's log to one listener and tracks the listener's position in the log. After the
 * subscription has been set up, all delivery runs on the serial executor.
 */
final class Subscriber implements Subscription {
  /** The maximum number of messages that are delivered before the executor runs other tasks. */
  static final int MESSAGES_PER_TASK_MAX = 64;

  private final Digest group;
  private final MessageListener listener;
  private final Scheduler executor;
  private final LongFunction<List<Message>> log;
  private final Consumer<Subscriber> onClose;
  private final AtomicBoolean isDeliveryScheduled = new AtomicBoolean();
  private long lastDelivered;
  private boolean hasPrintedFailure;
  private volatile boolean isClosed;

  Subscriber(
      Digest group,
      long after,
      MessageListener listener,
      Scheduler executor,
      LongFunction<List<Message>> log,
      Consumer<Subscriber> onClose) {
    this.group = group;
    this.lastDelivered = after;
    this.listener = listener;
    this.executor = executor;
    this.log = log;
    this.onClose = onClose;
  }

  Digest group() {
    return group;
  }

  /** Schedules a delivery because the log may have new messages. Thread-safe. */
  void scheduleDelivery() {
    if (isDeliveryScheduled.compareAndSet(false, true)) {
      executor.run(this::deliverMessages);
    }
  }

  private void deliverMessages() {
    isDeliveryScheduled.set(false);
    if (isClosed) {
      return;
    }
    List<Message> messages = read();
    for (Message message : messages) {
      lastDelivered = message.number();
      notifyListener(target -> target.message(message));
    }
    if (messages.size() == MESSAGES_PER_TASK_MAX) {
      scheduleDelivery();
    }
  }

  private List<Message> read() {
    try {
      return log.apply(lastDelivered);
    } catch (StoreException e) {
      if (isClosed) {
        return List.of(); // the messenger was closed, and then its store
      }
      throw e;
    }
  }

  void notifyListener(Consumer<MessageListener> notification) {
    if (isClosed) {
      return;
    }
    try {
      notification.accept(listener);
    } catch (RuntimeException e) {
      report(e);
    }
  }

  /** Without a provider, SLF4J discards everything, so the first failure goes to standard error. */
  private void report(RuntimeException failure) {
    String message = "a listener of the group " + group.hex() + " failed";
    Logger logger = LoggerFactory.getLogger(Subscriber.class);
    if (!(logger instanceof NOPLogger)) {
      logger.error(message, failure);
    } else if (!hasPrintedFailure) {
      hasPrintedFailure = true;
      System.err.println("pleach: " + message + "; add an SLF4J provider to see further failures");
      failure.printStackTrace(System.err);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    onClose.accept(this);
  }
}
