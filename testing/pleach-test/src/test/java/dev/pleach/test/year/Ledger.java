package dev.pleach.test.year;

import dev.pleach.test.year.Operation.Fact;
import dev.pleach.test.year.Operation.State;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Records what the users did and which copies have synced, and computes the values that each copy
 * may show. The ledger uses no class of Pleach, and does not predict the winner of a conflict.
 */
final class Ledger {
  /**
   * One fact of an operation.
   *
   * @param isNewValue false if the field had the value before, as after an undo; a user who has
   *     seen that value may have seen only the earlier write
   */
  private record Write(Operation operation, Fact fact, boolean isNewValue) {
    boolean overwrites(Write earlier) {
      return operation.past.get(earlier.operation.index)
          || (earlier.isNewValue && fact.seen().equals(Optional.of(earlier.fact.value())));
    }
  }

  private final List<Operation> operations = new ArrayList<>();
  private final Map<String, Map<String, List<Write>>> documents = new LinkedHashMap<>();
  private final Map<String, Integer> lastWriteDays = new HashMap<>();
  private final Map<String, List<Operation>> counters = new TreeMap<>();
  private final Map<String, BitSet> collections = new HashMap<>();

  /** The operations of destroyed copies that no other copy is known to have. */
  private final List<Operation> undelivered = new ArrayList<>();

  private int losses;
  private boolean hasRevokedWrites;

  void record(Operation operation, Copy origin, int day) {
    operation.index = operations.size();
    operation.day = day;
    operation.earlierLosses = losses;
    operation.origin = origin.name;
    operation.past.or(origin.operations);
    operations.add(operation);
    origin.operations.set(operation.index);
    origin.unsent.add(operation);
    for (Fact fact : operation.facts) {
      lastWriteDays.put(fact.id(), day);
      List<Write> writes =
          documents
              .computeIfAbsent(fact.id(), id -> new TreeMap<>())
              .computeIfAbsent(fact.field(), field -> new ArrayList<>());
      boolean isNewValue = writes.stream().noneMatch(one -> one.fact.value().equals(fact.value()));
      writes.add(new Write(operation, fact, isNewValue));
    }
    operation
        .increments
        .keySet()
        .forEach(name -> counters.computeIfAbsent(name, key -> new ArrayList<>()).add(operation));
    operation.collection.ifPresent(name -> operationsOf(name).set(operation.index));
  }

  private BitSet operationsOf(String collection) {
    return collections.computeIfAbsent(collection, name -> new BitSet());
  }

  /** Records that two or more copies were connected for long enough to exchange everything. */
  void sync(List<Copy> copies) {
    BitSet union = new BitSet();
    copies.forEach(copy -> union.or(copy.operations));
    for (Copy copy : copies) {
      copy.operations.or(union);
      copy.evictedCollections.forEach(name -> copy.operations.andNot(operationsOf(name)));
    }
    for (Copy copy : copies) {
      copies.stream()
          .filter(other -> !other.equals(copy))
          .forEach(other -> copy.unsent.removeIf(one -> other.operations.get(one.index)));
    }
  }

  /** Records that a copy has sent its own operations, but has received nothing. */
  void send(Copy from, Copy to) {
    from.unsent.forEach(operation -> to.operations.set(operation.index));
    from.unsent.clear();
  }

  /**
   * Records that a copy has received one collection from another copy.
   *
   * @return the operations that are new to the receiver
   */
  List<Operation> transfer(Copy from, Copy to, String collection) {
    BitSet added = (BitSet) operationsOf(collection).clone();
    added.and(from.operations);
    from.unsent.removeIf(operation -> added.get(operation.index));
    added.andNot(to.operations);
    to.operations.or(added);
    return added.stream().mapToObj(operations::get).toList();
  }

  void evict(Copy copy, String collection) {
    copy.evictedCollections.add(collection);
    copy.operations.andNot(operationsOf(collection));
  }

  /** Records that a copy is gone, because its device is lost, reset or removed. */
  void destroy(Copy copy) {
    restore(copy, new Copy(copy.name));
  }

  void restore(Copy copy, Copy backup) {
    losses++;
    copy.unsent.stream().filter(one -> !backup.operations.get(one.index)).forEach(undelivered::add);
    copy.unsent.removeAll(undelivered);
    copy.operations.clear();
    copy.operations.or(backup.operations);
    copy.evictedCollections.clear();
    copy.evictedCollections.addAll(backup.evictedCollections);
  }

  /** Records the removal of a device, which may revoke the operations that were not saved. */
  void revoke(Copy copy) {
    hasRevokedWrites = true;
    destroy(copy);
  }

  /** Records that a removal from one of several databases has revoked an operation. */
  void revoke(Operation operation) {
    hasRevokedWrites = true;
    operation.state = operation.couldHaveLeft ? State.UNCERTAIN : State.VOID;
  }

  /** Returns true if a removal may have revoked writes, which an admin must be told. */
  boolean hasRevokedWrites() {
    return hasRevokedWrites;
  }

  /**
   * Resolves the operations of destroyed copies, once all remaining copies have synced. "Saved"
   * promises that an operation survives the loss of one copy, so the copies must now have such an
   * operation.
   *
   * @return the other operations, which may be lost
   */
  List<Operation> resolveUndelivered(List<Copy> copies) {
    List<Operation> unprotected = new ArrayList<>();
    for (Operation operation : undelivered) {
      if (operation.state != State.ACKNOWLEDGED) {
        continue;
      }
      if (!operation.wasShownAsSaved || !operation.couldHaveLeft) {
        unprotected.add(operation);
      } else if (losses - operation.earlierLosses == 1) {
        copies.forEach(copy -> copy.operations.set(operation.index));
      }
    }
    undelivered.clear();
    sync(copies);
    return unprotected;
  }

  /** Returns the values of a field that a copy may show. A conflict allows several values. */
  Set<String> allowed(Copy copy, String id, String field) {
    List<Write> writes = writes(id, field);
    Set<String> allowed = new TreeSet<>();
    List<Write> certain = new ArrayList<>();
    for (int i = writes.size() - 1; i >= 0; i--) {
      Write write = writes.get(i);
      if (write.operation.state != State.VOID
          && certain.stream().noneMatch(later -> later.overwrites(write))) {
        allowed.add(write.fact.value());
      }
      if (copy.mustShow(write.operation)) {
        certain.add(write);
      }
    }
    if (certain.isEmpty()) {
      allowed.add(Operation.ABSENT);
    }
    return allowed;
  }

  /** Returns true if a copy must have received the first write of a field. */
  boolean mustHaveFirstWrite(Copy copy, String id, String field) {
    return writes(id, field).stream().limit(1).anyMatch(write -> copy.mustShow(write.operation));
  }

  /** Returns true if any operation has tried to give a value to a field. */
  boolean hasEverHad(String id, String field, String value) {
    return writes(id, field).stream().anyMatch(write -> write.fact.value().equals(value));
  }

  /** Returns the operations that may have changed a document, once for each changed field. */
  Stream<Operation> operationsOn(String id) {
    return documents.getOrDefault(id, Map.of()).values().stream()
        .flatMap(List::stream)
        .map(Write::operation)
        .filter(operation -> operation.state != State.VOID);
  }

  private List<Write> writes(String id, String field) {
    return documents.getOrDefault(id, Map.of()).getOrDefault(field, List.of());
  }

  /** Returns the ids of the documents that were written on or after a day. */
  List<String> idsWrittenSince(int day) {
    return documents.keySet().stream().filter(id -> lastWriteDays.get(id) >= day).toList();
  }

  Set<String> fields(String id) {
    return documents.get(id).keySet();
  }

  /** Returns the operations that have incremented each counter. */
  Map<String, List<Operation>> counters() {
    return counters;
  }

  /** Describes the last writes of a field. */
  String history(String id, String field) {
    List<Write> writes = writes(id, field);
    return writes.stream()
        .skip(Math.max(0, writes.size() - 4))
        .map(write -> write.fact.value() + " from " + write.operation)
        .toList()
        .toString();
  }
}
