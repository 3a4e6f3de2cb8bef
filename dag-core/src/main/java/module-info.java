import org.jspecify.annotations.NullMarked;

/**
 * Provides the value types and pure functions of the block graph: ids, blocks, frontiers, strict
 * DAG-CBOR, graph traversal, signatures, and the head exchange protocol without I/O.
 */
@NullMarked
@SuppressWarnings("module") // the crdt module is compiled later
module dev.pleach.dag {
  requires static transitive org.jspecify;
  requires static com.fasterxml.jackson.annotation;
  requires com.fasterxml.jackson.core;
  requires com.fasterxml.jackson.dataformat.cbor;
  requires com.google.common;
  requires org.bouncycastle.provider;

  exports dev.pleach.dag;
  exports dev.pleach.dag.block;
  exports dev.pleach.dag.car;
  exports dev.pleach.dag.codec;
  exports dev.pleach.dag.history;
  exports dev.pleach.dag.history.internal.bytes to
      dev.pleach.crdt;
  exports dev.pleach.dag.member;
  exports dev.pleach.dag.sketch;
  exports dev.pleach.dag.sync;
  exports dev.pleach.dag.walk;
}
