package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerType;
import dev.pleach.testkit.laws.DocumentLaws;

/** Tests the document laws with a tree as the root. */
class TreeLawsTest extends DocumentLaws {
  @Override
  protected ContainerType rootType() {
    return ContainerType.TREE;
  }
}
