package dev.pleach.test;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Member;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.CustomDocuments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the first difference between the databases of several devices. */
final class Convergence {
  private final Environment environment;

  private record Copy(TestDevice device, Database database) {}

  Convergence(Environment environment) {
    this.environment = environment;
  }

  Optional<String> firstDifference(List<TestDevice> devices) {
    Optional<TestDevice> stoppedDevice =
        devices.stream().filter(device -> !device.isRunning()).findFirst();
    if (stoppedDevice.isPresent()) {
      return Optional.of(
          stoppedDevice.orElseThrow() + " is not running; call start() or recover() first");
    }
    Map<DatabaseId, List<Copy>> copies = new LinkedHashMap<>();
    for (TestDevice device : devices) {
      for (Database database : device.pleach().databases()) {
        copies
            .computeIfAbsent(database.id(), _ -> new ArrayList<>())
            .add(new Copy(device, database));
      }
    }
    try {
      for (TestDevice device : devices) {
        if (devices.size() > 1
            && copies.values().stream().noneMatch(list -> isSharedBy(list, device))) {
          return Optional.of(
              device
                  + " has no database in common with another device; share one with room(secret) or join(invite), or pass the devices to compare");
        }
      }
      return copies.values().stream()
          .flatMap(list -> compareCopies(list).stream())
          .findFirst()
          .or(() -> compareCustomTypes(devices, copies));
    } finally {
      copies.values().forEach(list -> list.forEach(copy -> copy.database().release()));
    }
  }

  private Optional<String> compareCustomTypes(
      List<TestDevice> devices, Map<DatabaseId, List<Copy>> copies) {
    CustomTypeComparison comparison = new CustomTypeComparison();
    for (TestDevice device : devices) {
      for (CustomDocuments contents :
          environment.await(CustomDocuments.readAll(device.pleach().replica()))) {
        boolean isExcluded =
            contents.scope().closedDatabase().stream()
                .flatMap(id -> copies.getOrDefault(id, List.of()).stream())
                .anyMatch(copy -> copy.device().equals(device) && isExcluded(copy.database()));
        if (!isExcluded) {
          comparison.add(device, contents);
        }
      }
    }
    return comparison.firstDifference();
  }

  private static boolean isSharedBy(List<Copy> copies, TestDevice device) {
    return copies.size() > 1 && copies.stream().anyMatch(copy -> copy.device().equals(device));
  }

  private Optional<String> compareCopies(List<Copy> all) {
    List<Copy> readers = all.stream().filter(copy -> !isExcluded(copy.database())).toList();
    Set<String> names = new TreeSet<>();
    readers.forEach(copy -> names.addAll(copy.database().localCollections()));
    return names.stream().flatMap(name -> compareCollection(readers, name).stream()).findFirst();
  }

  /**
   * Returns true if a device knows that it is a relay, or that it was removed from the database.
   */
  private static boolean isExcluded(Database database) {
    return database.isPrivate()
        && database.members().list().stream().anyMatch(Convergence::excludes);
  }

  private static boolean excludes(Member member) {
    boolean mayRead = member.role().filter(Role::mayRead).isPresent();
    return member.devices().stream().anyMatch(one -> one.isThis() && (one.isOut() || !mayRead));
  }

  private Optional<String> compareCollection(List<Copy> copies, String name) {
    Copy first =
        copies.stream()
            .filter(copy -> has(copy, name))
            .min(Comparator.comparing(copy -> isPartial(copy, name)))
            .orElseThrow();
    List<CollectionContents> expected = new ArrayList<>(List.of(contents(first, name)));
    for (Copy other : copies) {
      Optional<String> difference = Optional.empty();
      if (!has(other, name)) {
        difference = describeMissing(first, other, name);
      } else if (!other.equals(first)) {
        CollectionContents actual = contents(other, name);
        difference =
            expected.stream().flatMap(one -> one.firstDifference(actual).stream()).findFirst();
        // Without a whole copy, two subscribers can differ in a document that the first one lacks.
        if (isPartial(first, name)) {
          expected.add(actual);
        }
      }
      if (difference.isPresent()) {
        return difference;
      }
    }
    return Optional.empty();
  }

  private static boolean has(Copy copy, String name) {
    return copy.database().localCollections().contains(name);
  }

  private static CollectionContents contents(Copy copy, String name) {
    List<Filter> filters =
        isPartial(copy, name)
            ? copy.database().subscriptions(name).list().values().stream()
                .map(Filter::parse)
                .toList()
            : List.of(Filter.all());
    return new CollectionContents(
        copy.device().name(),
        copy.database().collection(name),
        document -> filters.stream().anyMatch(filter -> filter.matches(document)));
  }

  private static boolean isPartial(Copy copy, String name) {
    return copy.database().collectionState(name) == CollectionState.PARTIAL;
  }

  /**
   * Describes a collection that a device lacks, or returns empty if the device has chosen not to
   * sync the collection. A device with the same collection catalog and members is assumed to have
   * made that choice.
   */
  private Optional<String> describeMissing(Copy owner, Copy other, String name) {
    Database database = other.database();
    boolean isMember = !database.isPrivate() || database.members().self().isPresent();
    boolean isByChoice =
        database.collectionNames().contains(name) || (isMember && hasSameMetadata(owner, other));
    return isByChoice
        ? Optional.empty()
        : Optional.of(
            "the collection '"
                + name
                + "' is on "
                + owner.device()
                + " but not on "
                + other.device());
  }

  private boolean hasSameMetadata(Copy one, Copy other) {
    Set<ScopeId> common = metadataScopes(one);
    common.retainAll(metadataScopes(other));
    return common.stream().allMatch(scope -> heads(one, scope).equals(heads(other, scope)));
  }

  private Set<ScopeId> metadataScopes(Copy copy) {
    Database database = copy.database();
    Set<ScopeId> scopes = new TreeSet<>(database.scopes());
    database.localCollections().forEach(name -> scopes.remove(database.scope(name).scopeId()));
    scopes.retainAll(environment.await(copy.device().pleach().replica().scopes()));
    return scopes;
  }

  private Map<DocumentId, Frontier> heads(Copy copy, ScopeId scope) {
    Replica replica = copy.device().pleach().replica();
    Map<DocumentId, Frontier> heads = new HashMap<>();
    for (DocumentId document : documentsOf(environment, replica, scope)) {
      heads.put(document, environment.await(replica.heads(document)));
    }
    heads.values().removeIf(Frontier::isEmpty);
    return heads;
  }

  static List<DocumentId> documentsOf(Environment environment, Replica replica, ScopeId scope) {
    List<DocumentId> documents = new ArrayList<>();
    Position position = Position.START;
    while (true) {
      Changes changes = environment.await(replica.changes(scope, position, Changes.DOCUMENTS_MAX));
      if (changes.documents().isEmpty()) {
        return documents;
      }
      documents.addAll(changes.documents());
      position = changes.next();
    }
  }
}
