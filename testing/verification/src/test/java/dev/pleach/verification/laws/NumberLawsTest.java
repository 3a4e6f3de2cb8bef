package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerType;
import dev.pleach.testkit.laws.DocumentLaws;
import org.junit.jupiter.api.Tag;

/** Tests the document laws with a number as the root. */
@Tag("long")
class NumberLawsTest extends DocumentLaws {
  @Override
  protected ContainerType rootType() {
    return ContainerType.NUMBER;
  }
}
