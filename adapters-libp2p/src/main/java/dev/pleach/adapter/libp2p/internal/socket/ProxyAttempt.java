package dev.pleach.adapter.libp2p.internal.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.proxy.ProxyConnectionEvent;
import io.netty.handler.proxy.ProxyHandler;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Adds the protocol handlers to a socket once its proxy has connected to the target. */
final class ProxyAttempt extends ChannelInboundHandlerAdapter {
  private final ProxyHandler proxy;
  private final Consumer<Channel> connected;
  private final Consumer<String> failed;
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  ProxyAttempt(ProxyHandler proxy, Consumer<Channel> connected, Consumer<String> failed) {
    this.proxy = proxy;
    this.connected = connected;
    this.failed = failed;
  }

  void fail(String reason) {
    if (!hasFailed.getAndSet(true)) {
      failed.accept(reason);
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.pipeline().addFirst(proxy);
  }

  /**
   * Netty sends the event before the bytes that follow the response of the proxy, but completes its
   * future after these bytes.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ProxyConnectionEvent) {
      connected.accept(context.channel());
      context.fireChannelActive();
      context.pipeline().remove(this);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(String.valueOf(cause.getMessage()));
  }
}
