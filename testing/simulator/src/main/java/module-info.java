import org.jspecify.annotations.NullMarked;

/** Runs replicas in virtual time on a simulated network with seeded fault injection. */
@NullMarked
module dev.pleach.simulator {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.crdt;
  requires transitive dev.pleach.port;
  requires transitive dev.pleach.replica;

  exports dev.pleach.simulator;
}
