package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerType;
import dev.pleach.testkit.laws.DocumentLaws;

/** Tests the document laws with a register as the root. */
class RegisterLawsTest extends DocumentLaws {
  @Override
  protected ContainerType rootType() {
    return ContainerType.REGISTER;
  }
}
