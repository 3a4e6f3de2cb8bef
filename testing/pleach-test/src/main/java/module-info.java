import org.jspecify.annotations.NullMarked;

/** Runs an application on simulated devices, with faults, in virtual time and from a seed. */
@NullMarked
module dev.pleach.test {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.docdb;
  requires transitive dev.pleach.simulator;
  requires transitive net.jqwik.api;
  requires org.opentest4j;

  exports dev.pleach.test;
}
