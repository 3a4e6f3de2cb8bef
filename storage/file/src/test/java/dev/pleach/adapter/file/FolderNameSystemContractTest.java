package dev.pleach.adapter.file;

import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorageProvider;
import dev.pleach.testkit.tck.NameSystemTck;
import java.nio.file.Path;

/** Tests folder storage against the name system contract. */
class FolderNameSystemContractTest extends NameSystemTck {
  @Override
  protected NameSystem open(Path place) {
    return RemoteStorageProvider.openAny("folder:" + place.resolve("new")).names();
  }
}
