package dev.pleach.adapter.libp2p.internal.identify;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.port.Ticker;
import java.nio.ByteBuffer;

/**
 * Allows one identify push per interval, because processing a peer's identify messages costs work.
 */
public final class PushRateLimiter {
  private final long intervalNanosMin;
  private final Ticker ticker;
  private boolean hasPrevious;
  private long lastNanos;

  public PushRateLimiter(long intervalMillisMin, Ticker ticker) {
    this.intervalNanosMin = intervalMillisMin * 1_000_000;
    this.ticker = ticker;
  }

  /** Wraps a handler so that its stream is rejected if it opens too soon after the previous one. */
  public StreamHandler wrap(StreamHandler handler) {
    return new StreamHandler() {
      @Override
      public void opened() throws WireFault {
        long now = ticker.nanos();
        if (hasPrevious && now - lastNanos < intervalNanosMin) {
          throw WireFault.tooMany("identify pushes in " + intervalNanosMin / 1_000_000 + " ms", 1);
        }
        hasPrevious = true;
        lastNanos = now;
        handler.opened();
      }

      @Override
      public void data(ByteBuffer bytes) throws WireFault {
        handler.data(bytes);
      }

      @Override
      public void remoteClosed() throws WireFault {
        handler.remoteClosed();
      }

      @Override
      public void ended(String reason) {
        handler.ended(reason);
      }
    };
  }
}
