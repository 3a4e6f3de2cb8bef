package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.identify.Ping;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.port.Ticker;
import dev.pleach.port.TransportException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * Sends one ping and completes a future with the round-trip time in nanoseconds. The handler closes
 * its side only after the response, because js-libp2p misses a FIN that arrives before its handler
 * has started to read.
 */
public final class PingClient implements StreamHandler {
  private final MuxedStream stream;
  private final byte[] payload;
  private final Ticker ticker;
  private final long millisMax;
  private final CompletableFuture<Long> result;
  private final ByteQueue received = new ByteQueue();
  private final long startedNanos;

  /** Creates a handler that sends the given 32 random bytes. */
  public PingClient(
      MuxedStream stream,
      byte[] payload,
      Ticker ticker,
      long millisMax,
      CompletableFuture<Long> result) {
    this.stream = stream;
    this.payload = payload.clone();
    this.ticker = ticker;
    this.millisMax = millisMax;
    this.result = result;
    this.startedNanos = ticker.nanos();
  }

  @Override
  public void opened() {
    stream.write(ByteBuffer.wrap(payload.clone()));
  }

  @Override
  public void data(ByteBuffer bytes) throws WireFault {
    stream.consumed(bytes.remaining());
    received.add(bytes);
    if (received.size() > Ping.BYTES) {
      throw WireFault.malformed("ping: more than " + Ping.BYTES + " bytes were returned");
    }
    if (received.size() == Ping.BYTES) {
      if (!Arrays.equals(payload, received.take(Ping.BYTES))) {
        throw WireFault.malformed("ping: the response differs from the request");
      }
      result.complete(ticker.nanos() - startedNanos);
      stream.closeWrite();
    }
  }

  @Override
  public void remoteClosed() throws WireFault {
    if (!result.isDone()) {
      throw WireFault.malformed("ping: closed without an answer");
    }
  }

  @Override
  public void tick(long nowMillis) throws WireFault {
    if (ticker.nanos() - startedNanos > millisMax * 1_000_000) {
      throw WireFault.timeout("ping", millisMax);
    }
  }

  @Override
  public void ended(String reason) {
    result.completeExceptionally(new TransportException("ping: " + reason));
  }
}
