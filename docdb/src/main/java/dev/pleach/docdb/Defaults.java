package dev.pleach.docdb;

import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.ServiceLoader;

/** What one {@link Pleach} takes from the {@link Starter}, and has to close. For one thread. */
final class Defaults implements AutoCloseable {
  private final Starter starter = starter();
  private final Path folder;
  private Optional<Store> store = Optional.empty();

  Defaults(Path folder) {
    this.folder = folder;
  }

  static Starter starter() {
    Iterator<Starter> found =
        ServiceLoader.load(Starter.class, Starter.class.getClassLoader()).iterator();
    if (!found.hasNext()) {
      throw new IllegalStateException(
          "store, keys and transport come with the dependency dev.pleach:pleach: add it, or give"
              + " your own to PleachOptions.builder(store, keys); a jar of all dependencies"
              + " needs their META-INF/services");
    }
    return found.next();
  }

  PleachOptions.Builder builder() {
    return new PleachOptions.Builder(this::store, () -> starter.keys(folder), Optional.of(starter));
  }

  private Store store() {
    Store opened = store.orElseGet(() -> starter.store(folder));
    store = Optional.of(opened);
    return opened;
  }

  @Override
  public void close() {
    store.ifPresent(Store::close);
  }
}
