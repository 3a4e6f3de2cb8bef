package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports which collections of a database exist, and how much of each collection is on this device.
 * A collection is <em>local</em> while its scope is joined. Thread-safe.
 */
public final class CollectionStates {
  private final Catalogue catalogue;
  private final SyncSelection selection;
  private final JoinedCollections joined;
  private final DatabaseSecrets secrets;

  CollectionStates(Catalogue catalogue, SyncSelection selection, JoinedCollections joined) {
    this.catalogue = catalogue;
    this.selection = selection;
    this.joined = joined;
    secrets = catalogue.secrets();
  }

  /** Returns the names of the collections that can be opened. Reads the entire list. */
  public List<String> names() {
    return catalogue
        .listedNames()
        .filter(name -> isLocalCollection(name) || !selection.isSelected(name))
        .toList();
  }

  /**
   * Returns the names of the collections that are not completely on this device, including those
   * that were evicted or exceed the collection limit. Reads the entire list.
   */
  public List<String> incompleteNames() {
    return catalogue
        .listedNames()
        .filter(name -> !isLocalCollection(name) || isIncomplete(name))
        .toList();
  }

  /** Returns the scopes of the incomplete local collections, and of an incomplete list. */
  public Set<ScopeId> arrivingScopes() {
    return Stream.concat(localNames().stream(), Stream.of(Catalogue.LISTING))
        .filter(this::isIncomplete)
        .map(name -> secrets.membership(name).scopeId())
        .collect(Collectors.toSet());
  }

  boolean isIncomplete(String name) {
    return selection.isAwaitingInitialSync(name) || !joined.isDelivered(name);
  }

  /**
   * Returns true unless a collection was synced automatically from the time at which its name
   * arrived.
   */
  public boolean isRequested(String name) {
    return !isLocalCollection(name) || selection.isAwaitingInitialSync(name);
  }

  public List<String> localNames() {
    return joined.names().stream().sorted().toList();
  }

  /** Returns the names of the local collections and of the {@link InactiveCollections}, sorted. */
  public List<String> storedNames() {
    return Stream.concat(joined.names().stream(), inactiveNames()).distinct().sorted().toList();
  }

  /** Returns the scopes of the {@link InactiveCollections}. */
  public List<ScopeId> inactiveScopes() {
    return inactiveNames().map(name -> secrets.membership(name).scopeId()).toList();
  }

  /** A limited reader loses the secret of a collection that is no longer shared. */
  private Stream<String> inactiveNames() {
    return selection.inactiveNames().stream().filter(secrets.known()::has);
  }

  /** Returns the name of the local collection that has a scope. */
  public Optional<String> localNameOf(ScopeId scope) {
    return joined.names().stream()
        .filter(name -> secrets.membership(name).scopeId().equals(scope))
        .findFirst();
  }

  public boolean isLocalCollection(String name) {
    return joined.names().contains(name);
  }

  /** Returns true if a collection is local or in the list, even if the collection was evicted. */
  public boolean exists(String name) {
    return isLocalCollection(name) || catalogue.contains(name);
  }

  /** Returns true if a name is among {@link #names}. */
  public boolean isListed(String name) {
    return isLocalCollection(name) || catalogue.contains(name) && !selection.isSelected(name);
  }

  void requireListed(String name) {
    if (!isListed(name)) {
      throw ApiBridge.newUnknownCollectionException(name);
    }
  }

  public CollectionState state(String name) {
    requireListed(name);
    if (!isLocalCollection(name)) {
      return CollectionState.ELSEWHERE;
    }
    if (selection.isPartial(name)) {
      return CollectionState.PARTIAL;
    }
    return isIncomplete(name) ? CollectionState.ARRIVING : CollectionState.HERE;
  }
}
