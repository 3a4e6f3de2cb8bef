package dev.pleach.browser.store;

import dev.pleach.port.Store;
import dev.pleach.testkit.tck.StoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Tests {@link PageStore} against the store contract. */
@Tag("integration")
class PageStoreContractTest extends StoreTck {
  @Override
  protected Store open(Path place) {
    return SynchronizedStore.of(PageStore.open(ChannelFile.open(place)));
  }
}
