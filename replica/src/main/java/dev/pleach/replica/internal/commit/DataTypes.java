package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Payload;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What documents are made of, by the root type in their names: the types of this release and those
 * that the program has brought. For any number of threads.
 */
public final class DataTypes {
  /** Documents of a type that nobody has brought are kept and passed on, and show nothing. */
  private static final DataType<?, ?, ?> UNKNOWN =
      DataType.of(
          DataType.OWN_MAX,
          DocumentCrdt.MAP,
          DocumentState::snapshot,
          Payload::bytes,
          bytes -> {
            throw new IllegalArgumentException("unknown data type");
          });

  private final Map<Integer, DataType<?, ?, ?>> own = new ConcurrentHashMap<>();

  /**
   * Brings in a type; again does no harm.
   *
   * @throws IllegalArgumentException if another one has its number
   */
  public void add(DataType<?, ?, ?> type) {
    DataType<?, ?, ?> known =
        ContainerType.of(type.number()).isPresent()
            ? of(type.number())
            : own.computeIfAbsent(type.number(), number -> type);
    if (known != type) {
      throw new IllegalArgumentException(
          String.format(
              "two data types have the number %d; give one of them another, and make each only once",
              type.number()));
    }
  }

  DataType<?, ?, ?> of(int rootType) {
    DataType<?, ?, ?> brought = own.getOrDefault(rootType, UNKNOWN);
    return ContainerType.of(rootType).<DataType<?, ?, ?>>map(DataType::of).orElse(brought);
  }
}
