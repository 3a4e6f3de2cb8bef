package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.WebOrigin;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import java.util.List;

/**
 * Performs the server side of the WebSocket handshake. Any path is accepted, because a proxy in
 * front of the server may use its own path.
 */
final class ServerWebSocketHandler extends WebSocketByteHandler {
  private static final String UPGRADE_REQUIRED_BODY = "a libp2p peer: WebSocket, version 13";

  /**
   * The length at which an origin is truncated. No valid origin is this long, because a host name
   * has up to 253 characters.
   */
  private static final int ORIGIN_CHARS_MAX = 300;

  private final List<WebOrigin> origins;

  /**
   * Creates the handler for one socket.
   *
   * @param origins the origins whose pages may connect; empty to allow all
   */
  ServerWebSocketHandler(List<WebOrigin> origins) {
    this.origins = origins;
  }

  @Override
  void handleHandshake(ChannelHandlerContext context, FullHttpMessage message) {
    if (!(message instanceof FullHttpRequest request) || !isUpgrade(request)) {
      // Explain to a browser, or to the health check of a proxy, what this endpoint is.
      respond(context, HttpResponseStatus.UPGRADE_REQUIRED, UPGRADE_REQUIRED_BODY);
    } else if (!isOriginAllowed(request)) {
      String reason =
          "pages of the origin " + origin(request) + " may not come unless --origin names it";
      respond(context, HttpResponseStatus.FORBIDDEN, reason);
      context.fireExceptionCaught(new WireFault(WireFault.Kind.REFUSED, reason));
    } else {
      new WebSocketServerHandshaker13("", null, false, FRAME_BYTES_MAX)
          .handshake(context.channel(), request)
          .addListener(
              done -> {
                if (done.isSuccess()) {
                  opened(context);
                }
              });
    }
  }

  /**
   * Checks the origin, but only for web pages. Other programs may also send an origin, namely that
   * of the address they dial. Browsers are recognised by the prefix of their User-Agent header,
   * which a page cannot change.
   */
  private boolean isOriginAllowed(FullHttpRequest request) {
    boolean isBrowser =
        request.headers().get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/");
    return origins.isEmpty()
        || !isBrowser
        || origins.stream().anyMatch(each -> each.includes(origin(request)));
  }

  /**
   * Returns the origin of a request. Browsers always send one (RFC 6455, 4.1). If a proxy has
   * removed the header, the origin is unknown.
   */
  private static String origin(FullHttpRequest request) {
    String sent = request.headers().get(HttpHeaderNames.ORIGIN, "null");
    return sent.length() > ORIGIN_CHARS_MAX ? sent.substring(0, ORIGIN_CHARS_MAX) : sent;
  }

  private static boolean isUpgrade(FullHttpRequest request) {
    return request.decoderResult().isSuccess()
        && request.method().equals(HttpMethod.GET)
        && request.headers().containsValue(HttpHeaderNames.UPGRADE, "websocket", true)
        && request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
        && WebSocketVersion.V13
            .toHttpHeaderValue()
            .equals(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION));
  }

  private static void respond(
      ChannelHandlerContext context, HttpResponseStatus status, String line) {
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, status, ByteBufUtil.writeUtf8(context.alloc(), line + "\n"));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/plain")
        .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
    if (status.equals(HttpResponseStatus.UPGRADE_REQUIRED)) {
      response
          .headers()
          .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
          .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13")
          .set(HttpHeaderNames.CONNECTION, "close, upgrade");
    } else {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }
}
