import org.jspecify.annotations.NullMarked;

/** All that {@code Pleach.open(folder)} needs: SQLite, keys in files, libp2p. */
@NullMarked
module dev.pleach {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.docdb;
  requires transitive dev.pleach.adapter.file;
  requires transitive dev.pleach.adapter.libp2p;
  requires transitive dev.pleach.adapter.sqlite;

  exports dev.pleach.starter;

  provides dev.pleach.docdb.Starter with
      dev.pleach.starter.DeviceStarter;
}
