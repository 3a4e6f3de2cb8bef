package dev.pleach.adapter.inmem;

import dev.pleach.port.NameSystem;
import dev.pleach.testkit.tck.NameSystemTck;
import java.nio.file.Path;

/** Tests {@link InMemStorage} against the name system contract. */
class InMemNameSystemContractTest extends NameSystemTck {
  private final InMemStorage storage = new InMemStorage();

  @Override
  protected NameSystem open(Path place) {
    return storage.open().names();
  }
}
