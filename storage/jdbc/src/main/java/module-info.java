import org.jspecify.annotations.NullMarked;

/** Provides a store that keeps its data in a PostgreSQL database. */
@NullMarked
module dev.pleach.adapter.jdbc {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.port;
  requires transitive java.sql;
  requires org.slf4j;

  exports dev.pleach.adapter.jdbc;

  provides dev.pleach.port.StoreProvider with
      dev.pleach.adapter.jdbc.JdbcStoreProvider;
}
