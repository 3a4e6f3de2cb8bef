package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerType;
import dev.pleach.testkit.laws.DocumentLaws;

/** Tests the document laws with a text as the root. */
class TextLawsTest extends DocumentLaws {
  @Override
  protected ContainerType rootType() {
    return ContainerType.TEXT;
  }
}
