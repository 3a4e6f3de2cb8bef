package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerType;
import dev.pleach.testkit.laws.DocumentLaws;

/** Tests the document laws with a map as the root. */
class MapLawsTest extends DocumentLaws {
  @Override
  protected ContainerType rootType() {
    return ContainerType.MAP;
  }
}
