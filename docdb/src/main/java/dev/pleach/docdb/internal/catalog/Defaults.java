package dev.pleach.docdb.internal.catalog;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Starter;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.ServiceLoader;

/** What one {@link Pleach} takes from the {@link Starter}, and has to close. For one thread. */
public final class Defaults implements AutoCloseable {
  private final Starter starter = starter();
  private final Path folder;
  private Optional<Store> store = Optional.empty();

  public Defaults(Path folder) {
    this.folder = folder;
  }

  public static Starter starter() {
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

  public PleachOptions.Builder builder() {
    return ApiBridge.newOptionsBuilder(
        this::store, () -> starter.keys(folder), Optional.of(starter));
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
