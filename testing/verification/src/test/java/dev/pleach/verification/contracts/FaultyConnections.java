package dev.pleach.verification.contracts;

import static dev.pleach.verification.contracts.FaultyTransportsTest.SILENCE;

import dev.pleach.port.Connection;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/**
 * Provides deliberately faulty connections, each with the rule that it violates and the expected
 * failure message.
 */
final class FaultyConnections {
  private FaultyConnections() {}

  static Stream<Arguments> all() {
    return Stream.of(
        faulty("t2_1", LosesOneFrame::new, "frame 100 is missing, 101 arrived"),
        faulty("t2_1", TruncatesLongFrames::new, " bytes but arrived with 65000"),
        faulty("t2_1", FlipsBits::new, " arrived corrupted, from byte 7 on"),
        faulty("t2_2", TruncatesLongFrames::new, "frame 2 had 65536 bytes but arrived with 65000"),
        faulty("t2_3", AcceptsAnyLength::new, "send of an empty frame should throw Illegal"),
        faulty("t2_3", ClosesAtLongFrames::new, "the connection ended"),
        faulty("t2_4", SwapsFrames::new, "frame 1000 is missing, 1001 arrived"),
        faulty("t2_4", SendsTwice::new, "frame 1000 arrived again instead of frame 1001"),
        faulty("t2_4", LosesLastFrame::new, SILENCE + "frame after 9999 of 10000"),
        faulty("t3_1", LosesFirstFrame::new, "frame 1 is missing, 2 arrived"),
        faulty("t3_2", ClosesTwice::new, "closed was called after closed"),
        faulty("t3_2", NeverCloses::new, SILENCE + "call of closed at the end that closes"),
        faulty("t3_3", CallsAfterClosed::new, "writable was called after closed"),
        faulty("t3_4", CallsOnManyThreads::new, "frame was called while frame was running"),
        faulty(
            "t2_2", CallsListenerReentrantly::new, "writable was called while frame was running"),
        faulty("t3_5", ThrowsAfterClose::new, "threw java.lang.IllegalStateException: ended"),
        faulty("t4_1", NeverBlocks::new, "bytes of which none was consumed"),
        faulty("t4_1", NeverWritable::new, SILENCE + "call of writable for the blocked sender"),
        faulty("t4_1", DropsWhileBlocked::new, SILENCE + "frame after "),
        faulty("t4_2", BuffersWithoutLimit::new, SILENCE + "call of closed at the end that closes"),
        faulty("t4_3", BlocksAllConnections::new, SILENCE + "call of writable for the sender"));
  }

  private static Arguments faulty(
      String rule, FaultyTransportsTest.ConnectionWrapper factory, String expectedMessage) {
    return FaultyTransportsTest.faulty(
        rule,
        transport -> new FaultyTransportsTest.WrapsConnections(transport, factory),
        expectedMessage);
  }

  private static final class LosesOneFrame extends ForwardingConnection {
    private int sent;

    LosesOneFrame(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      return ++sent == 100 || super.send(frame);
    }
  }

  private static final class TruncatesLongFrames extends ForwardingConnection {
    TruncatesLongFrames(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      return super.send(frame.length > 65_000 ? Arrays.copyOf(frame, 65_000) : frame);
    }
  }

  private static final class AcceptsAnyLength extends ForwardingConnection {
    AcceptsAnyLength(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      return frame.length == 0 || frame.length > frameBytesMax() || super.send(frame);
    }
  }

  private static final class SwapsFrames extends ForwardingConnection {
    private Optional<byte[]> delayed = Optional.empty();
    private int sent;

    SwapsFrames(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (++sent == 1_000) {
        delayed = Optional.of(frame);
        return true;
      }
      boolean isWritable = super.send(frame);
      Optional<byte[]> late = delayed;
      delayed = Optional.empty();
      return late.isEmpty() ? isWritable : super.send(late.get());
    }
  }

  private static final class SendsTwice extends ForwardingConnection {
    private int sent;

    SendsTwice(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (++sent == 1_000) {
        super.send(frame.clone());
      }
      return super.send(frame);
    }
  }

  private static final class LosesFirstFrame extends ForwardingConnection {
    private boolean lost;

    LosesFirstFrame(Connection inner) {
      super(inner);
    }

    @Override
    public void frame(byte[] frame) {
      if (lost) {
        super.frame(frame);
      }
      lost = true;
    }
  }

  private static final class ClosesTwice extends ForwardingConnection {
    ClosesTwice(Connection inner) {
      super(inner);
    }

    @Override
    public void closed(String reason) {
      super.closed(reason);
      super.closed(reason);
    }
  }

  private static final class NeverCloses extends ForwardingConnection {
    NeverCloses(Connection inner) {
      super(inner);
    }

    @Override
    public void closed(String reason) {}
  }

  private static final class CallsAfterClosed extends ForwardingConnection {
    CallsAfterClosed(Connection inner) {
      super(inner);
    }

    @Override
    public void closed(String reason) {
      super.closed(reason);
      super.writable();
    }
  }

  private static final class CallsListenerReentrantly extends ForwardingConnection {
    CallsListenerReentrantly(Connection inner) {
      super(inner);
    }

    @Override
    public void consumed(int frameBytes) {
      super.consumed(frameBytes);
      writable();
    }
  }

  private static final class NeverBlocks extends ForwardingConnection {
    NeverBlocks(Connection inner) {
      super(inner);
    }

    @Override
    public void frame(byte[] frame) {
      inner.consumed(frame.length);
      super.frame(frame);
    }

    @Override
    public void consumed(int frameBytes) {}

    @Override
    public boolean send(byte[] frame) {
      super.send(frame);
      return true;
    }
  }

  private static final class NeverWritable extends ForwardingConnection {
    NeverWritable(Connection inner) {
      super(inner);
    }

    @Override
    public void writable() {}
  }

  private static final class BuffersWithoutLimit extends ForwardingConnection {
    private final Queue<byte[]> buffer = new ArrayDeque<>();
    private boolean isBlocked;

    BuffersWithoutLimit(Connection inner) {
      super(inner);
    }

    @Override
    public synchronized boolean send(byte[] frame) {
      if (isBlocked) {
        buffer.add(frame);
        return false;
      }
      isBlocked = !super.send(frame);
      return !isBlocked;
    }
  }

  private static final class FlipsBits extends ForwardingConnection {
    FlipsBits(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (frame.length > 7) {
        frame[7] ^= 1;
      }
      return super.send(frame);
    }
  }

  private static final class ClosesAtLongFrames extends ForwardingConnection {
    ClosesAtLongFrames(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (frame.length > frameBytesMax()) {
        close("too long");
      }
      return super.send(frame);
    }
  }

  private static final class LosesLastFrame extends ForwardingConnection {
    private int sent;

    LosesLastFrame(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      return ++sent == 10_000 || super.send(frame);
    }
  }

  private static final class CallsOnManyThreads extends ForwardingConnection {
    private static final Set<Thread.State> DONE_OR_WAITING =
        EnumSet.of(Thread.State.TERMINATED, Thread.State.TIMED_WAITING);

    CallsOnManyThreads(Connection inner) {
      super(inner);
    }

    @Override
    public void frame(byte[] frame) {
      Thread thread = new Thread(() -> super.frame(frame));
      thread.start();
      while (!DONE_OR_WAITING.contains(thread.getState())) {
        Thread.onSpinWait(); // Makes the calls at least start in order.
      }
    }
  }

  private static final class ThrowsAfterClose extends ForwardingConnection {
    private volatile boolean ended;

    ThrowsAfterClose(Connection inner) {
      super(inner);
    }

    @Override
    public void closed(String reason) {
      ended = true;
      super.closed(reason);
    }

    @Override
    public boolean send(byte[] frame) {
      if (ended) {
        throw new IllegalStateException("ended");
      }
      return super.send(frame);
    }
  }

  private static final class DropsWhileBlocked extends ForwardingConnection {
    private boolean isBlocked;

    DropsWhileBlocked(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (!isBlocked) {
        isBlocked = !super.send(frame);
      }
      return !isBlocked;
    }

    @Override
    public void writable() {
      isBlocked = false;
      super.writable();
    }
  }

  /** A connection on which one blocked receiver blocks the senders of all connections. */
  private static final class BlocksAllConnections extends ForwardingConnection {
    private static volatile Optional<BlocksAllConnections> blocked = Optional.empty();

    BlocksAllConnections(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (blocked.isPresent()) {
        return false;
      }
      boolean isWritable = super.send(frame);
      if (!isWritable) {
        blocked = Optional.of(this);
      }
      return isWritable;
    }

    @Override
    public void closed(String reason) {
      blocked = Optional.empty();
      super.closed(reason);
    }
  }

  static final class BlocksTheCaller extends ForwardingConnection {
    private final CountDownLatch writable = new CountDownLatch(1);

    BlocksTheCaller(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (!super.send(frame)) {
        try {
          writable.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      return true;
    }

    @Override
    public void writable() {
      writable.countDown();
    }
  }
}
