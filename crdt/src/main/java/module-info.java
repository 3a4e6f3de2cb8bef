import org.jspecify.annotations.NullMarked;

/**
 * Provides conflict-free replicated data types (CRDTs) whose ops are stored in a graph of blocks.
 */
@NullMarked
module dev.pleach.crdt {
  requires static org.jspecify;
  requires transitive dev.pleach.dag;
  requires com.google.common;

  exports dev.pleach.crdt;
}
