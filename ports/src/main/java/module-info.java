import org.jspecify.annotations.NullMarked;

/**
 * Defines the ports, which are the interfaces that the environment must implement: stores,
 * transports, clocks, entropy and keys.
 */
@NullMarked
module dev.pleach.port {
  requires static transitive org.jspecify;
  requires static org.slf4j;
  requires transitive dev.pleach.dag;

  exports dev.pleach.port;
  exports dev.pleach.port.support;

  uses dev.pleach.port.RemoteStorageProvider;
  uses dev.pleach.port.StoreProvider;
  uses dev.pleach.port.TransportProvider;
}
