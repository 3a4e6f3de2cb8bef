package dev.pleach.replica.internal.turns;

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
 * for {@link Turns}, and must be used only on the engine thread.
 */
public final class Inbox implements ConnectionListener {
  /** Processes the events of a connection on the engine thread. */
  public interface Handler {
    void frame(byte[] frame);

    /**
     * Returns true if the handler has received data that it can batch with the following frames.
     */
    default boolean isGathering() {
      return false;
    }

    /** Called at the end of a time slice. The handler must not wait for more frames. */
    default void turnEnds() {}

    void writable();

    void closed(String reason);

    /**
     * Returns the outcome of the processed events. The scheduler clears the result after charging
     * the peer.
     */
    TurnResult turnResult();
  }

  /** A queued event. {@code frameBytes} is 0 if the event is not a frame. */
  record Event(int frameBytes, boolean isEnd, Runnable action) {}

  private final Turns turns;
  private final Connection connection;
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private @Nullable Handler handler;
  private @Nullable PeerAccount account;
  private boolean isOpen;
  private boolean isListed;
  private boolean isNew;
  private boolean isEnding;
  private boolean isDeaf;
  private boolean hasLeft;

  public Inbox(Turns turns, Connection connection) {
    this.turns = turns;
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
  public void runBehind(Runnable task) {
    add(new Event(0, false, task));
  }

  private void end(String reason) {
    leave();
    handler().closed(reason);
  }

  private void add(Event event) {
    synchronized (turns.lock()) {
      if (isDeaf && !event.isEnd()) {
        return;
      }
      isEnding |= event.isEnd();
      events.add(event);
      list();
    }
    turns.ask();
  }

  private void list() {
    if (isOpen && !isListed && !events.isEmpty()) {
      isListed = true;
      isNew = true;
      turns.isReady(this);
    }
  }

  // ---- on the engine thread

  /** Registers the connection with the scheduler, and returns the peer's budget. */
  public PeerAccount begin() {
    PeerAccount found = turns.begin(connection.remote());
    account = found;
    return found;
  }

  /**
   * Creates the handler and charges the time to the peer. Queued events are processed from now on.
   */
  public void open(Supplier<Handler> made) {
    handler = new Nobody(new TurnResult());
    try {
      turns.spend(this, new Event(0, false, () -> handler = made.get()));
    } catch (RuntimeException e) {
      connection.close("failure here"); // No handler would process the frames.
      throw e;
    } finally {
      synchronized (turns.lock()) {
        isOpen = true;
        list();
      }
      turns.ask();
    }
  }

  /**
   * Drops all queued and future events except for the close event, after this side has closed the
   * connection.
   */
  public void discard() {
    synchronized (turns.lock()) {
      isDeaf = true;
      dropFrames();
      if (events.isEmpty() && isListed) {
        isListed = false;
        turns.isReadyNoMore(this);
      }
    }
    leave();
  }

  private void leave() {
    if (!hasLeft && account != null) {
      hasLeft = true;
      turns.end(connection.remote());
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
  PeerAccount arrived(long had) {
    if (isNew) {
      isNew = false;
      account().catchUp(had);
    }
    return account();
  }

  /**
   * Removes and returns the next event. The queued frames of a penalized peer are dropped once its
   * connection has ended.
   */
  Event take() {
    if (isEnding && account().isInDebt()) {
      dropFrames();
    }
    return events.remove();
  }

  /** Removes and returns the next event if the event is a frame. */
  Optional<Event> takeFrame() {
    Event next = events.peek();
    return next != null && next.frameBytes() > 0 ? Optional.of(events.remove()) : Optional.empty();
  }

  /**
   * Returns true if no event is queued. An empty inbox registers as ready again when an event
   * arrives.
   */
  boolean isEmpty() {
    isListed = !events.isEmpty();
    return events.isEmpty();
  }

  PeerAccount account() {
    return Objects.requireNonNull(account, "the inbox is not registered");
  }

  private Handler handler() {
    return Objects.requireNonNull(handler, "the inbox is not open");
  }

  TurnResult turnResult() {
    return handler().turnResult();
  }

  boolean isGathering() {
    return handler().isGathering();
  }

  void turnEnds() {
    handler().turnEnds();
  }

  /** A handler that ignores the events of an unwanted connection. */
  public record Nobody(TurnResult turnResult) implements Handler {
    @Override
    public void frame(byte[] frame) {}

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {}
  }
}
