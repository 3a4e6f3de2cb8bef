package dev.pleach.node.signal;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Limits the WebSocket frames of a client. The handler precedes the handlers that answer pings and
 * assemble messages, which have no limits of their own. A client is disconnected if the client
 * sends too many frames in a second, or sends a frame while earlier output is still unread.
 */
final class FrameRateLimiter extends ChannelInboundHandlerAdapter {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final int perSecondMax;
  private final LongSupplier nanos;
  private final Consumer<Rejection> disconnect;
  private long windowNanos;
  private int frames;
  private boolean isClosed;

  FrameRateLimiter(int perSecondMax, LongSupplier nanos, Consumer<Rejection> disconnect) {
    this.perSecondMax = perSecondMax;
    this.nanos = nanos;
    this.disconnect = disconnect;
    this.windowNanos = nanos.getAsLong();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!(message instanceof WebSocketFrame)) {
      context.fireChannelRead(message);
      return;
    }
    long now = nanos.getAsLong();
    if (now - windowNanos >= SECOND_NANOS) {
      windowNanos = now;
      frames = 0;
    }
    frames++;
    if (isClosed || frames > perSecondMax || !context.channel().isWritable()) {
      ReferenceCountUtil.release(message);
      if (!isClosed) {
        isClosed = true;
        disconnect.accept(frames > perSecondMax ? Rejection.FLOOD : Rejection.SLOW);
      }
      return;
    }
    context.fireChannelRead(message);
  }
}
