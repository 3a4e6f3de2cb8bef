package dev.pleach.adapter.file;

import dev.pleach.port.ContentStore;
import dev.pleach.port.RemoteStorageProvider;
import dev.pleach.testkit.tck.ContentStoreTck;
import java.nio.file.Path;

/** Tests folder storage against the content store contract. */
class FolderContentStoreContractTest extends ContentStoreTck {
  @Override
  protected ContentStore open(Path place) {
    return RemoteStorageProvider.openAny("folder:" + place.resolve("new")).contents();
  }
}
