import org.jspecify.annotations.NullMarked;

/** Provides remote storage in IPFS, which each device accesses through a Kubo node. */
@NullMarked
module dev.pleach.adapter.ipfs {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires com.fasterxml.jackson.core;
  requires java.net.http;
  requires org.slf4j;

  exports dev.pleach.adapter.ipfs;

  provides dev.pleach.port.RemoteStorageProvider with
      dev.pleach.adapter.ipfs.IpfsStorageProvider;
}
