package dev.pleach.adapter.inmem;

import dev.pleach.port.ContentStore;
import dev.pleach.testkit.tck.ContentStoreTck;
import java.nio.file.Path;

/** Tests {@link InMemStorage} against the content store contract. */
class InMemContentStoreContractTest extends ContentStoreTck {
  private final InMemStorage storage = new InMemStorage();

  @Override
  protected ContentStore open(Path place) {
    return storage.open().contents();
  }
}
