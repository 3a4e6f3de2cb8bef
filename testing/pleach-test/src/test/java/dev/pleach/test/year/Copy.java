package dev.pleach.test.year;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Records the operations that a device, a host or a cloud drive must have. The real copy may have
 * more, because a short connection delivers some operations without being recorded.
 */
final class Copy {
  final String name;

  /** The indexes of the operations. */
  final BitSet operations = new BitSet();

  /** The local operations that no other copy is known to have. */
  final List<Operation> unsent = new ArrayList<>();

  final Set<String> evictedCollections = new HashSet<>();

  Copy(String name) {
    this.name = name;
  }

  boolean mustShow(Operation operation) {
    return operation.state == Operation.State.ACKNOWLEDGED && operations.get(operation.index);
  }

  /** Returns the current state for {@link Ledger#restore}. */
  Copy backUp() {
    Copy backup = new Copy(name);
    backup.operations.or(operations);
    backup.evictedCollections.addAll(evictedCollections);
    return backup;
  }
}
