package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.port.TransportException;
import dev.pleach.port.WebOrigin;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Adds the TLS and WebSocket handlers that an address requires between a socket and the libp2p
 * protocols. Thread-safe.
 */
final class PipelineConfigurer {
  private static final int LINE_BYTES_MAX = 4_096;

  private final Optional<Libp2pOptions.TlsFiles> files;
  private final List<WebOrigin> origins;
  private @Nullable SslContext clientContext;

  PipelineConfigurer(Optional<Libp2pOptions.TlsFiles> files, List<WebOrigin> origins) {
    this.files = files;
    this.origins = origins;
  }

  /** Adds the handlers to the pipeline of an outbound socket that is connected to the target. */
  void configureOutbound(ChannelPipeline pipeline, TcpTarget target) {
    if (target.webSocket().isEmpty()) {
      return;
    }
    TcpTarget.WebSocket webSocket = target.webSocket().get();
    if (webSocket.secure()) {
      SslHandler tls =
          clientContext().newHandler(pipeline.channel().alloc(), webSocket.server(), target.port());
      enableHostnameVerification(tls.engine());
      pipeline.addLast(tls);
    }
    pipeline.addLast(
        new HttpClientCodec(LINE_BYTES_MAX, WebSocketByteHandler.HEADER_BYTES_MAX, 8_192));
    pipeline.addLast(new HttpObjectAggregator(WebSocketByteHandler.HEADER_BYTES_MAX));
    pipeline.addLast(new ClientWebSocketHandler(target, webSocket));
  }

  /** Netty 4.2 verifies the host name of a certificate by default, but Netty 4.1 does not. */
  private static void enableHostnameVerification(SSLEngine engine) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
  }

  /**
   * Returns the client TLS context, which uses the JDK's trust store. The context is created on
   * first use, because that reads about a hundred certificates.
   */
  private synchronized SslContext clientContext() {
    SslContext created = clientContext;
    if (created == null) {
      try {
        created = SslContextBuilder.forClient().build();
      } catch (SSLException e) {
        throw new TransportException("the JDK's trusted certificates cannot be used: " + e, e);
      }
      clientContext = created;
    }
    return created;
  }

  /**
   * Returns the action that adds the handlers to each socket accepted on the given listen address.
   */
  Consumer<ChannelPipeline> inboundInitializer(TcpTarget target) {
    if (target.webSocket().isEmpty()) {
      return _ -> {};
    }
    Optional<SslContext> tls =
        target.webSocket().get().secure()
            ? Optional.of(NettyThreadLocals.callAndRemove(this::serverContext))
            : Optional.empty();
    return pipeline -> {
      tls.ifPresent(context -> pipeline.addLast(context.newHandler(pipeline.channel().alloc())));
      pipeline.addLast(
          new HttpServerCodec(LINE_BYTES_MAX, WebSocketByteHandler.HEADER_BYTES_MAX, 8_192));
      pipeline.addLast(new HttpObjectAggregator(WebSocketByteHandler.HEADER_BYTES_MAX));
      pipeline.addLast(new ServerWebSocketHandler(origins));
    };
  }

  private SslContext serverContext() {
    Libp2pOptions.TlsFiles tlsFiles =
        files.orElseThrow(
            () ->
                new TransportException(
                    "TLS needs the files TLS_CERTIFICATE and TLS_KEY; behind a proxy that"
                        + " terminates TLS, listen on /ws"));
    File certificate = tlsFiles.certificate().toFile();
    File key = tlsFiles.key().toFile();
    try {
      return SslContextBuilder.forServer(certificate, key).build();
    } catch (SSLException | IllegalArgumentException e) {
      throw new TransportException(
          "cannot use certificate " + certificate + " with key " + key + ": " + e.getMessage(), e);
    }
  }
}
