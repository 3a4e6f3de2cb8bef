package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.Store;
import java.util.HashSet;
import java.util.Set;

/** Finds the scopes of which a store contains only some documents. Thread-safe. */
public final class PartialScopeRecord {
  private static final String PREFIX = StoreSchema.Records.PARTIAL_SCOPES;

  private PartialScopeRecord() {}

  public static boolean exists(Store store, ScopeId scope) {
    return store.states().get(PREFIX + scope.hex()).isPresent();
  }

  public static Set<ScopeId> all(Store store) {
    Set<ScopeId> found = new HashSet<>();
    store
        .states()
        .forEach(PREFIX, (name, _) -> found.add(ScopeId.parse(name.substring(PREFIX.length()))));
    return found;
  }
}
