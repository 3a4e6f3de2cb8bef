package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues the frames and events of one connection until the engine thread processes them. The
 * transport bounds the queue, because it lets a peer send more only after the peer's frames are
 * consumed.
 *
 * <p>The {@link ConnectionListener} methods may be called from any thread. The other methods are
 * for {@link FairScheduler}, and must be used only on the engine thread.
 */
public final class Inbox implements ConnectionListener {
  /** Processes the events of a connection on the engine thread. */
  public interface Handler {
    void frame(byte[] frame);

    /**
     * Returns true if the handler has received blocks, but fewer than {@code blocksMax}, and can
     * batch them with the following frames.
     */
    default boolean isBatching(int blocksMax) {
      return false;
    }

    /** Called at the end of a time slice. The handler must not wait for more frames. */
    default void endTimeSlice() {}

    void writable();

    void closed(String reason);

    /**
     * Returns the outcome of the processed events. The scheduler clears the result after charging
     * the peer.
     */
    TimeSliceResult sliceResult();
  }

  /** A queued event. {@code frameBytes} is 0 if the event is not a frame. */
  record Event(int frameBytes, boolean isEnd, Runnable action) {}

  /**
   * The number of frames that are handled even after the connection of a penalized peer has ended.
   * A peer of another protocol level may close right after its HELLO, and the start of a session on
   * a slow device is enough for a penalty.
   */
  private static final int HELLO_FRAMES = 4;

  private final FairScheduler scheduler;
  private final Connection connection;
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private @Nullable Handler handler;
  private @Nullable PeerBudget budget;
  private boolean isOpen;
  private boolean isQueued;
  private boolean wasIdle;
  private boolean isEnding;
  private boolean isDiscarded;
  private boolean isUnregistered;
  private int helloFramesLeft = HELLO_FRAMES;

  public Inbox(FairScheduler scheduler, Connection connection) {
    this.scheduler = scheduler;
    this.connection = connection;
  }

  // ---- listener methods

  @Override
  public void frame(byte[] frame) {
    add(new Event(frame.length, false, () -> handler().frame(frame)));
  }

  @Override
  public void writable() {
    add(new Event(0, false, () -> handler().writable()));
  }

  @Override
  public void closed(String reason) {
    add(new Event(0, true, () -> end(reason)));
  }

  /**
   * Queues a local task after the frames that were already received. The task's time is charged to
   * the peer.
   */
  public void runAfterQueuedFrames(Runnable task) {
    add(new Event(0, false, task));
  }

  private void end(String reason) {
    unregister();
    handler().closed(reason);
  }

  private void add(Event event) {
    scheduler.lock().lock();
    try {
      if (isDiscarded && !event.isEnd()) {
        return;
      }
      isEnding |= event.isEnd();
      events.add(event);
      markReady();
    } finally {
      scheduler.lock().unlock();
    }
    scheduler.requestSlice();
  }

  private void markReady() {
    if (isOpen && !isQueued && !events.isEmpty()) {
      isQueued = true;
      wasIdle = true;
      scheduler.markReady(this);
    }
  }

  // ---- on the engine thread

  /** Registers the connection with the scheduler, and returns the peer's budget. */
  public PeerBudget register() {
    PeerBudget found = scheduler.register(connection.remote());
    budget = found;
    return found;
  }

  /**
   * Creates the handler and charges the time to the peer. Queued events are processed from now on.
   */
  public void open(Supplier<Handler> handlerFactory) {
    handler = new IgnoringHandler(new TimeSliceResult());
    try {
      scheduler.runAndCharge(this, new Event(0, false, () -> handler = handlerFactory.get()));
    } catch (RuntimeException e) {
      connection.close("failure here"); // No handler would process the frames.
      throw e;
    } finally {
      scheduler.lock().lock();
      try {
        isOpen = true;
        markReady();
      } finally {
        scheduler.lock().unlock();
      }
      scheduler.requestSlice();
    }
  }

  /**
   * Drops all queued and future events except for the close event, after this side has closed the
   * connection.
   */
  public void discard() {
    scheduler.lock().lock();
    try {
      isDiscarded = true;
      dropFrames();
      if (events.isEmpty() && isQueued) {
        isQueued = false;
        scheduler.unmarkReady(this);
      }
    } finally {
      scheduler.lock().unlock();
    }
    unregister();
  }

  private void unregister() {
    if (!isUnregistered && budget != null) {
      isUnregistered = true;
      scheduler.unregister(connection.remote());
    }
  }

  private void dropFrames() {
    events.removeIf(event -> !event.isEnd());
  }

  // ---- under the scheduler's lock

  /** Returns true once the connection has ended. */
  boolean isEnding() {
    return isEnding;
  }

  /**
   * Returns the peer's budget when the inbox is considered for a time slice. A peer whose inbox was
   * empty gets no credit for the idle time.
   */
  PeerBudget budgetForScheduling(long virtualTime) {
    if (wasIdle) {
      wasIdle = false;
      budget().catchUp(virtualTime);
    }
    return budget();
  }

  /**
   * Removes and returns the next event. The queued frames of a penalized peer are dropped once its
   * connection has ended, except for its HELLO.
   */
  Event take() {
    if (isEnding && helloFramesLeft == 0 && budget().isPenalized()) {
      dropFrames();
    }
    return removeNext();
  }

  /** Removes and returns the next event if the event is a frame. */
  Optional<Event> takeFrame() {
    Event next = events.peek();
    return next != null && next.frameBytes() > 0 ? Optional.of(removeNext()) : Optional.empty();
  }

  private Event removeNext() {
    Event next = events.remove();
    if (next.frameBytes() > 0 && helloFramesLeft > 0) {
      helloFramesLeft--;
    }
    return next;
  }

  /**
   * Returns true if no event is queued. An empty inbox registers as ready again when an event
   * arrives.
   */
  boolean isEmpty() {
    isQueued = !events.isEmpty();
    return events.isEmpty();
  }

  PeerBudget budget() {
    return Objects.requireNonNull(budget, "the inbox is not registered");
  }

  private Handler handler() {
    return Objects.requireNonNull(handler, "the inbox is not open");
  }

  TimeSliceResult sliceResult() {
    return handler().sliceResult();
  }

  boolean isBatching(int blocksMax) {
    return handler().isBatching(blocksMax);
  }

  void endTimeSlice() {
    handler().endTimeSlice();
  }

  /** A handler that ignores the events of an unwanted connection. */
  public record IgnoringHandler(TimeSliceResult sliceResult) implements Handler {
    @Override
    public void frame(byte[] frame) {}

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {}
  }
}
