package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Payload;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maps the root type in a document's name to the document's {@link DataType}. Contains the built-in
 * types and the types that the application has registered. Thread-safe.
 */
public final class DataTypeRegistry {
  /**
   * The type of documents whose type is not registered. Such documents are stored and forwarded,
   * but have an empty state.
   */
  private static final DataType<?, ?, ?> UNKNOWN =
      DataType.of(
          DataType.OWN_MAX,
          DocumentCrdt.MAP,
          DocumentState::snapshot,
          Payload::bytes,
          _ -> {
            throw new IllegalArgumentException("unknown data type");
          });

  private final Map<Integer, DataType<?, ?, ?>> customTypes = new ConcurrentHashMap<>();

  /**
   * Registers a type. Registering the same type again has no effect.
   *
   * @throws IllegalArgumentException if a different type has the same number
   */
  public void register(DataType<?, ?, ?> type) {
    DataType<?, ?, ?> registered =
        ContainerType.of(type.number()).isPresent()
            ? of(type.number())
            : customTypes.computeIfAbsent(type.number(), _ -> type);
    if (registered != type) {
      throw new IllegalArgumentException(
          String.format(
              "two data types have the number %d; give one of them another number, and create"
                  + " each type only once",
              type.number()));
    }
  }

  /** Returns the custom type with a number, if the type is registered. */
  public Optional<DataType<?, ?, ?>> findCustom(int number) {
    return Optional.ofNullable(customTypes.get(number));
  }

  DataType<?, ?, ?> of(int rootType) {
    DataType<?, ?, ?> custom = customTypes.getOrDefault(rootType, UNKNOWN);
    return ContainerType.of(rootType).<DataType<?, ?, ?>>map(DataType::of).orElse(custom);
  }
}
