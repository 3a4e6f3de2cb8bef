import org.jspecify.annotations.NullMarked;

/**
 * The replication engine: commits local edits, validates and merges received blocks, syncs with
 * peers, runs replicators and notifies subscribers.
 */
@NullMarked
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.pleach.replica {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.crdt;
  requires transitive dev.pleach.port;
  requires com.google.common;
  requires org.slf4j;

  exports dev.pleach.replica;
  exports dev.pleach.replica.internal to
      dev.pleach.docdb,
      dev.pleach.inspector,
      dev.pleach.node,
      dev.pleach.simulator,
      dev.pleach.test;
}
