package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerType;
import dev.pleach.testkit.laws.DocumentLaws;

/** Tests the document laws with a counter as the root. */
class CounterLawsTest extends DocumentLaws {
  @Override
  protected ContainerType rootType() {
    return ContainerType.COUNTER;
  }
}
