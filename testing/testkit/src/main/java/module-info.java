import org.jspecify.annotations.NullMarked;

/**
 * Provides contract test suites for ports, property tests for data types, jqwik generators, and
 * port wrappers that detect contract violations.
 */
@NullMarked
module dev.pleach.testkit {
  requires static transitive org.jspecify;
  requires transitive dev.pleach.dag;
  requires transitive dev.pleach.crdt;
  requires transitive dev.pleach.port;
  requires transitive org.junit.jupiter.api;
  requires transitive net.jqwik.api;
  requires org.assertj.core;

  exports dev.pleach.testkit.arbitraries;
  exports dev.pleach.testkit.asserting;
  exports dev.pleach.testkit.laws;
  exports dev.pleach.testkit.tck;
  exports dev.pleach.testkit.time;

  // JUnit needs reflective access, because the test methods of the suites are package-private.
  opens dev.pleach.testkit.laws;
  opens dev.pleach.testkit.tck;
}
