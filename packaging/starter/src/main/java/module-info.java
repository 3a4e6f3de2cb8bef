import org.jspecify.annotations.NullMarked;

/** Provides all adapters that {@code Pleach.open(folder)} needs: SQLite, key files and libp2p. */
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
