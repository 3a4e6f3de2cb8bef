package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerType;
import dev.pleach.testkit.laws.DocumentLaws;

/** Tests the document laws with a list as the root. */
class ListLawsTest extends DocumentLaws {
  @Override
  protected ContainerType rootType() {
    return ContainerType.LIST;
  }
}
