package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.FrameCodec;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.MessageCodec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Schedules outgoing messages by priority: control messages, live pushes, small messages, then bulk
 * messages. Bulk messages are created lazily, by deficit round robin over their sources (Shreedhar,
 * Varghese 1995) with a quantum of 64 KiB. A large message is split into frames, and frames of
 * higher priority are sent in between.
 *
 * <p>The outbox counts the queued bytes. Control messages such as refusals are dropped above a
 * limit, just as a network may drop them. Before adding other messages, the caller must check
 * {@link #bytes} or {@link #isFull}.
 */
public final class Outbox {
  private static final long QUANTUM_BYTES = 65_536;

  /** The maximum total size of queued control messages. Credit is queued separately, as sums. */
  static final long CONTROL_BYTES_MAX = 1 << 16;

  /** The number of queued bytes from which no credit is returned to the peer. */
  static final long FULL_BYTES = 1 << 20;

  /**
   * The number of consecutive empty results from bulk sources after which the outbox yields to
   * other work.
   */
  public static final int EMPTY_POLLS_MAX = 64;

  /**
   * The priorities of messages. Frames of a higher priority are sent between frames of a lower one.
   */
  enum Priority {
    CONTROL,
    PUSH,
    SMALL,
    BULK
  }

  private final OutgoingQueue control = new OutgoingQueue();
  private final OutgoingQueue pushes = new OutgoingQueue();
  private final OutgoingQueue small = new OutgoingQueue();

  /**
   * The maximum number of exchanges with queued credit. Beyond it, the oldest credit is dropped;
   * most of those exchanges have long ended.
   */
  public static final int CREDITS_MAX = 1_024;

  /** The exchange id that denotes the connection's credit. */
  private static final long CONNECTION = 0;

  /**
   * The credit to send, keyed by exchange id. Credit is never dropped with the other queued
   * messages, because the peer could not recover from the loss.
   */
  private final Map<Long, Long> credits = new LinkedHashMap<>();

  private final Map<Priority, Deque<byte[]>> frames = new EnumMap<>(Priority.class);
  private final Deque<BulkSource> ring = new ArrayDeque<>();
  private final Map<BulkSource, Long> deficits = new IdentityHashMap<>();
  private ExchangeCredit connection;
  private int frameBytesMax;
  private int driverFrameBytesMax = Integer.MAX_VALUE;
  private long nextNumber;
  private long attachedBytes;
  private boolean isHelloQueued;
  private boolean isSuspended;
  private boolean isInterrupted;
  private boolean isBulk;

  public Outbox(int frameBytesMax, ExchangeCredit connection) {
    this.frameBytesMax = frameBytesMax;
    this.connection = connection;
    for (Priority priority : Priority.values()) {
      frames.put(priority, new ArrayDeque<>());
    }
  }

  /** Applies the frame size and the credit from the peer's HELLO. */
  void applyHello(long peersFrameMax, ExchangeCredit granted) {
    frameBytesMax = (int) Math.min(frameBytesMax, peersFrameMax);
    connection = granted;
    connection.spend(attachedBytes);
    attachedBytes = 0;
  }

  public void limitFrameBytes(int bytes) {
    driverFrameBytesMax = bytes;
  }

  // ---- queueing

  /** Queues a message that accompanies the HELLO, before the peer has granted any credit. */
  public void attach(Message message) {
    byte[] bytes = MessageCodec.encode(message);
    attachedBytes += bytes.length;
    control.add(OutgoingEntry.ofEncoded(bytes, Optional.empty()));
  }

  /** Queues a control message, which consumes no credit unless it is too large. */
  public void sendControl(Message message) {
    if (message instanceof Message.Credit credit) {
      queueCredit(credit);
    } else if (message instanceof Message.Hello) {
      queueHello(message);
    } else {
      send(message, Optional.empty());
    }
  }

  /** Returns true if deferrable control messages may be queued and still leave space for others. */
  boolean hasControlCapacity() {
    return control.bytes() < CONTROL_BYTES_MAX * 3 / 4;
  }

  private void queueCredit(Message.Credit credit) {
    credits.merge(credit.xid(), credit.bytes(), Long::sum);
    if (credits.size() > CREDITS_MAX) {
      credits.keySet().stream()
          .filter(xid -> xid != CONNECTION)
          .findFirst()
          .ifPresent(credits::remove);
    }
  }

  /** Queues a HELLO, which may be large, unless one is already queued. */
  private void queueHello(Message hello) {
    if (!isHelloQueued) {
      isHelloQueued = true;
      control.add(OutgoingEntry.ofEncoded(MessageCodec.encode(hello), Optional.empty()));
    }
  }

  public void sendSmall(Message message, ExchangeCredit credit) {
    send(message, Optional.of(credit));
  }

  private void send(Message message, Optional<ExchangeCredit> credit) {
    byte[] bytes = MessageCodec.encode(message);
    if (!isExempt(message.type(), bytes.length)) {
      if (!isSuspended) {
        small.add(OutgoingEntry.ofEncoded(bytes, credit));
      }
    } else if (control.bytes() < CONTROL_BYTES_MAX) {
      control.add(OutgoingEntry.ofEncoded(bytes, Optional.empty()));
    }
  }

  /**
   * Queues small messages that are created lazily until the supplier returns empty.
   *
   * @param bytes the memory that the supplier retains in the meantime
   */
  public void sendLazily(
      Supplier<Optional<Message>> supplier, long bytes, Optional<ExchangeCredit> credit) {
    if (!isSuspended) {
      small.add(OutgoingEntry.ofSupplier(supplier, bytes, credit));
    }
  }

  public void push(Message message) {
    if (!isSuspended) {
      pushes.add(OutgoingEntry.ofEncoded(MessageCodec.encode(message), Optional.empty()));
    }
  }

  /**
   * Returns true if a message consumes no credit: HELLO, and small DIGEST, CREDIT, ERR, RESET, ACK
   * and SUBSCRIBE messages.
   */
  public static boolean isExempt(int type, int length) {
    boolean isControl = type >= 1 && type <= 4 || type == 23 || type == 65;
    return type == 0 || (isControl && length <= 4_096);
  }

  public void addSource(BulkSource source) {
    if (deficits.putIfAbsent(source, 0L) == null) {
      ring.addLast(source);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Only this source is removed.
  public void removeSource(BulkSource source) {
    if (deficits.remove(source) != null) {
      ring.removeIf(other -> other == source);
    }
  }

  /** Unblocks the messages of an exchange that has received credit. */
  public void onCreditGranted(ExchangeCredit credit) {
    small.onCreditGranted(credit);
  }

  /**
   * Drops the messages that are queued under this credit, because its exchange has ended or
   * restarted.
   */
  public void drop(ExchangeCredit credit) {
    small.drop(credit);
  }

  /**
   * Suspends sending because the peer is not reading. Queued messages that consume credit are
   * dropped, and no new ones are accepted until the peer reads again. Control messages and credit
   * are still sent, or two sides with exhausted windows would deadlock. The rest of a partially
   * sent message is also sent.
   */
  public void suspend() {
    isSuspended = true;
    pushes.clear();
    small.clear();
  }

  public void resume() {
    isSuspended = false;
  }

  public boolean isSuspended() {
    return isSuspended;
  }

  // ---- queue size

  /** Returns the total size of the queued pushes in bytes. */
  public long pushBytes() {
    return pushes.bytes();
  }

  /**
   * Returns the number of queued bytes, excluding frames, which amount to at most one message for
   * each priority.
   */
  public long bytes() {
    return control.bytes() + pushes.bytes() + small.bytes();
  }

  boolean isFull() {
    return bytes() >= FULL_BYTES;
  }

  /** Returns true if the connection has credit. */
  public boolean hasCredit() {
    return connection.canSend();
  }

  /** Returns true if any data is queued that only the connection delays. */
  public boolean hasBacklog() {
    return !control.isEmpty()
        || !credits.isEmpty()
        || !pushes.isEmpty()
        || !small.isEmpty()
        || frames.values().stream().anyMatch(queue -> !queue.isEmpty());
  }

  // ---- sending

  /** Returns the next frame, or empty if nothing may be sent now. */
  public Optional<byte[]> nextFrame(long now) {
    isInterrupted = false;
    for (Priority priority : Priority.values()) {
      if (frames(priority).isEmpty() && (!isSuspended || priority == Priority.CONTROL)) {
        nextMessage(priority, now).ifPresent(bytes -> splitIntoFrames(priority, bytes));
      }
      if (!frames(priority).isEmpty()) {
        isBulk = priority == Priority.BULK;
        return Optional.of(frames(priority).removeFirst());
      }
    }
    return Optional.empty();
  }

  /** Returns true if the last frame belonged to a bulk message, which has the lowest priority. */
  public boolean isBulk() {
    return isBulk;
  }

  /** Returns true if the last search for a frame was interrupted and must be resumed soon. */
  public boolean isInterrupted() {
    return isInterrupted;
  }

  private void splitIntoFrames(Priority priority, byte[] bytes) {
    frames(priority)
        .addAll(FrameCodec.cut(bytes, nextNumber++, Math.min(frameBytesMax, driverFrameBytesMax)));
  }

  private Optional<byte[]> nextMessage(Priority priority, long now) {
    if (priority == Priority.CONTROL) {
      return nextControl();
    }
    if (!connection.canSend()) {
      return Optional.empty();
    }
    return switch (priority) {
      case PUSH -> pushes.next(this::spend);
      case SMALL -> small.next(this::spend);
      default -> nextBulk(now);
    };
  }

  private Optional<byte[]> nextControl() {
    Optional<byte[]> next = control.next((_, _) -> {});
    if (next.isPresent()) {
      return next;
    }
    isHelloQueued = false;
    Optional<Message.Credit> credit =
        credits.entrySet().stream()
            .findFirst()
            .map(first -> new Message.Credit(first.getKey(), first.getValue()));
    credit.ifPresent(one -> credits.remove(one.xid()));
    return credit.map(MessageCodec::encode);
  }

  private void spend(long bytes, Optional<ExchangeCredit> credit) {
    connection.spend(bytes);
    credit.ifPresent(exchange -> exchange.spend(bytes));
  }

  private Optional<byte[]> nextBulk(long now) {
    int idle = 0;
    int emptyPolls = 0;
    while (idle < ring.size() && !isInterrupted) { // a few rounds make any deficit positive
      BulkSource source = ring.getFirst();
      boolean hasBulk = source.hasBulk();
      long deficit = deficits.getOrDefault(source, 0L);
      if (hasBulk && deficit > 0) {
        Optional<byte[]> encoded = createBulk(source, deficit, now);
        if (encoded.isPresent()) {
          return encoded;
        }
        isInterrupted = ++emptyPolls == EMPTY_POLLS_MAX;
      } else {
        deficits.put(source, hasBulk ? deficit + QUANTUM_BYTES : 0L);
        ring.addLast(ring.removeFirst());
      }
      idle = hasBulk ? 0 : idle + 1;
    }
    return Optional.empty();
  }

  private Optional<byte[]> createBulk(BulkSource source, long deficit, long now) {
    Optional<ExchangeCredit> credit = source.bulkCredit();
    Optional<byte[]> encoded = source.nextBulk(now).map(MessageCodec::encode);
    if (encoded.isPresent()) {
      int length = encoded.get().length;
      spend(length, credit);
      deficits.computeIfPresent(source, (_, _) -> deficit - length);
    }
    return encoded;
  }

  private Deque<byte[]> frames(Priority priority) {
    return frames.computeIfAbsent(priority, _ -> new ArrayDeque<>());
  }
}
