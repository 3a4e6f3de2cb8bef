import org.jspecify.annotations.NullMarked;

/** Provides an encrypted, reliable transport over anything that carries messages or bytes. */
@NullMarked
@SuppressWarnings("module") // The libp2p adapter is compiled later.
module dev.pleach.transport {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires org.bouncycastle.provider;
  requires org.slf4j;

  exports dev.pleach.transport;
  exports dev.pleach.transport.noise to
      dev.pleach.adapter.libp2p;
}
