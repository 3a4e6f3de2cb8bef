package dev.pleach.adapter.inmem;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;

/**
 * Provides in-memory stores under the name {@code memory}. These stores have no settings, and
 * persist nothing that would need encryption.
 */
public final class InMemStoreProvider implements StoreProvider {
  @Override
  public String name() {
    return "memory";
  }

  @Override
  public Store open(Settings settings) {
    settings.allowOnly(DIRECTORY, ENCRYPTION_KEY);
    return InMemStore.create();
  }
}
