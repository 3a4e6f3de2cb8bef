import org.jspecify.annotations.NullMarked;

/** Provides the libp2p transport, implemented with Netty. */
@NullMarked
module dev.pleach.adapter.libp2p {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires dev.pleach.transport;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.handler.proxy;
  requires io.netty.transport;
  requires org.slf4j;

  exports dev.pleach.adapter.libp2p;

  provides dev.pleach.port.TransportProvider with
      dev.pleach.adapter.libp2p.Libp2pTransportProvider;
}
