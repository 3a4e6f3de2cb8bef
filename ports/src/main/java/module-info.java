import org.jspecify.annotations.NullMarked;

/**
 * Defines the ports, which are the interfaces that the environment must implement: stores,
 * transports, clocks, entropy and keys.
 */
@NullMarked
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.pleach.port {
  requires static transitive org.jspecify;
  requires static org.slf4j;
  requires transitive dev.pleach.dag;

  exports dev.pleach.port;
  exports dev.pleach.port.support;
  exports dev.pleach.port.support.internal to
      dev.pleach.adapter.file,
      dev.pleach.adapter.inmem,
      dev.pleach.adapter.ipfs,
      dev.pleach.adapter.jdbc,
      dev.pleach.adapter.libp2p,
      dev.pleach.adapter.rocksdb,
      dev.pleach.adapter.s3,
      dev.pleach.adapter.sqlite,
      dev.pleach.adapter.webrtc,
      dev.pleach.docdb,
      dev.pleach.inspector,
      dev.pleach.mvds,
      dev.pleach.node,
      dev.pleach.replica,
      dev.pleach.simulator,
      dev.pleach.test,
      dev.pleach.transport;

  uses dev.pleach.port.RemoteStorageProvider;
  uses dev.pleach.port.StoreProvider;
  uses dev.pleach.port.TransportProvider;
}
