import org.jspecify.annotations.NullMarked;

/** Provides remote storage in buckets of Amazon S3 and S3-compatible services. */
@NullMarked
@SuppressWarnings("module") // The module name ends in a digit because the service is named S3.
module dev.pleach.adapter.s3 {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires java.net.http;
  requires java.xml;

  exports dev.pleach.adapter.s3;

  provides dev.pleach.port.RemoteStorageProvider with
      dev.pleach.adapter.s3.S3StorageProvider;
}
