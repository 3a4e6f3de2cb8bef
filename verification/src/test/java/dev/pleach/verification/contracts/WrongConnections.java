package dev.pleach.verification.contracts;

import static dev.pleach.verification.contracts.WrongTransportsTest.SILENCE;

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
final class WrongConnections {
  private WrongConnections() {}

  static Stream<Arguments> all() {
    return Stream.of(
        wrongEnds("t2_1", LosesOneFrame::new, "frame 100 is missing, 101 arrived"),
        wrongEnds("t2_1", CutsLongFrames::new, " bytes but arrived with 65000"),
        wrongEnds("t2_1", FlipsBits::new, " arrived corrupted, from byte 7 on"),
        wrongEnds("t2_2", CutsLongFrames::new, "frame 2 had 65536 bytes but arrived with 65000"),
        wrongEnds("t2_3", TakesEveryLength::new, "send of an empty frame should throw Illegal"),
        wrongEnds("t2_3", ClosesAtLongFrames::new, "the connection ended"),
        wrongEnds("t2_4", SwapsFrames::new, "frame 1000 is missing, 1001 arrived"),
        wrongEnds("t2_4", SendsTwice::new, "frame 1000 arrived again instead of frame 1001"),
        wrongEnds("t2_4", LosesTheLast::new, SILENCE + "frame after 9999 of 10000"),
        wrongEnds("t3_1", LosesTheFirst::new, "frame 1 is missing, 2 arrived"),
        wrongEnds("t3_2", ClosesTwice::new, "closed was called after closed"),
        wrongEnds("t3_2", NeverCloses::new, SILENCE + "call of closed at the end that closes"),
        wrongEnds("t3_3", CallsAfterClosed::new, "writable was called after closed"),
        wrongEnds("t3_4", CallsOnManyThreads::new, "frame was called while frame was running"),
        wrongEnds("t2_2", CallsInside::new, "writable was called while frame was running"),
        wrongEnds("t3_5", ThrowsAfterItsEnd::new, "threw java.lang.IllegalStateException: ended"),
        wrongEnds("t4_1", NeverBlocks::new, "bytes of which none was consumed"),
        wrongEnds("t4_1", NeverWritable::new, SILENCE + "call of writable for the blocked sender"),
        wrongEnds("t4_1", DropsWhileBlocked::new, SILENCE + "frame after "),
        wrongEnds("t4_2", BuffersAll::new, SILENCE + "call of closed at the end that closes"),
        wrongEnds("t4_3", BlocksForAll::new, SILENCE + "call of writable for the sender"));
  }

  private static Arguments wrongEnds(String rule, WrongTransportsTest.EndMaker maker, String what) {
    return WrongTransportsTest.wrong(
        rule, transport -> new WrongTransportsTest.EndsChanged(transport, maker), what);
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

  private static final class CutsLongFrames extends ForwardingConnection {
    CutsLongFrames(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      return super.send(frame.length > 65_000 ? Arrays.copyOf(frame, 65_000) : frame);
    }
  }

  private static final class TakesEveryLength extends ForwardingConnection {
    TakesEveryLength(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      return frame.length == 0 || frame.length > frameBytesMax() || super.send(frame);
    }
  }

  private static final class SwapsFrames extends ForwardingConnection {
    private Optional<byte[]> held = Optional.empty();
    private int sent;

    SwapsFrames(Connection inner) {
      super(inner);
    }

    @Override
    public boolean send(byte[] frame) {
      if (++sent == 1_000) {
        held = Optional.of(frame);
        return true;
      }
      boolean isWritable = super.send(frame);
      Optional<byte[]> late = held;
      held = Optional.empty();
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

  private static final class LosesTheFirst extends ForwardingConnection {
    private boolean lost;

    LosesTheFirst(Connection inner) {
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

  private static final class CallsInside extends ForwardingConnection {
    CallsInside(Connection inner) {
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

  private static final class BuffersAll extends ForwardingConnection {
    private final Queue<byte[]> buffer = new ArrayDeque<>();
    private boolean isBlocked;

    BuffersAll(Connection inner) {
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

  private static final class LosesTheLast extends ForwardingConnection {
    private int sent;

    LosesTheLast(Connection inner) {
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

  private static final class ThrowsAfterItsEnd extends ForwardingConnection {
    private volatile boolean ended;

    ThrowsAfterItsEnd(Connection inner) {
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
  private static final class BlocksForAll extends ForwardingConnection {
    private static volatile Optional<BlocksForAll> blocked = Optional.empty();

    BlocksForAll(Connection inner) {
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
