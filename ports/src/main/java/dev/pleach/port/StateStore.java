package dev.pleach.port;

import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Reads named state records from a store. State records are small durable values of the engine and
 * of the layers above it, such as replicators and memberships. Thread-safe.
 */
public interface StateStore {
  /** Returns a copy of the value of a record, or an empty optional if the record does not exist. */
  Optional<byte[]> get(String name);

  /**
   * Visits the records whose names begin with the prefix, in the order of the names' UTF-8 bytes.
   */
  void forEach(String prefix, BiConsumer<? super String, ? super byte[]> visitor);
}
