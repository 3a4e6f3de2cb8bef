import org.jspecify.annotations.NullMarked;

/** Provides a file-based key store, and remote storage in a folder that several devices share. */
@NullMarked
module dev.pleach.adapter.file {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires org.bouncycastle.provider;
  requires org.slf4j;

  exports dev.pleach.adapter.file;

  provides dev.pleach.port.RemoteStorageProvider with
      dev.pleach.adapter.file.FolderStorageProvider;
}
