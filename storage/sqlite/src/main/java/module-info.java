import org.jspecify.annotations.NullMarked;

/** Provides a store that keeps its data in one SQLite file. */
@NullMarked
module dev.pleach.adapter.sqlite {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires java.sql;
  requires org.slf4j;
  requires org.xerial.sqlitejdbc;

  exports dev.pleach.adapter.sqlite;

  provides dev.pleach.port.StoreProvider with
      dev.pleach.adapter.sqlite.SqliteStoreProvider;
}
