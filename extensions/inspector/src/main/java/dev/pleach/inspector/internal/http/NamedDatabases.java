package dev.pleach.inspector.internal.http;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.inspector.internal.text.Failures;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds, creates and joins the databases of a node by their local names. */
public final class NamedDatabases {
  private static final int LISTED_NAMES_MAX = 100;

  private NamedDatabases() {}

  /**
   * Returns the database with the given name or address. Unlike the library call, this method never
   * creates a database.
   */
  public static Database find(Pleach pleach, String nameOrAddress) {
    return named(pleach, nameOrAddress)
        .orElseGet(() -> RequestDatabases.track(pleach.database(address(pleach, nameOrAddress))));
  }

  /** Returns the id for a name or an address. The database of an address need not be joined. */
  public static DatabaseId findId(Pleach pleach, String nameOrAddress) {
    return named(pleach, nameOrAddress)
        .map(Database::id)
        .orElseGet(() -> address(pleach, nameOrAddress));
  }

  private static Optional<Database> named(Pleach pleach, String name) {
    return pleach.findDatabase(name).map(RequestDatabases::track);
  }

  private static DatabaseId address(Pleach pleach, String nameOrAddress) {
    try {
      return DatabaseId.parse(nameOrAddress);
    } catch (IllegalArgumentException e) {
      if (nameOrAddress.strip().matches("(?is)pleach[1:].*")) {
        throw e;
      }
      List<String> names =
          pleach.databases().stream()
              .flatMap(one -> RequestDatabases.track(one).name().stream())
              .limit(LISTED_NAMES_MAX)
              .sorted()
              .toList();
      throw new Failures.BadInputException(
          "no database has the name or address '"
              + nameOrAddress
              + "' on this node; "
              + (names.isEmpty()
                  ? "no database has a name, and 'client database list' shows the addresses"
                  : "the names are: " + String.join(", ", names)));
    }
  }

  /** Creates a database with an optional name. If the name cannot be set, no database remains. */
  public static Database create(Pleach pleach, Optional<String> name, Supplier<Database> create) {
    name.ifPresent(requested -> requireUnusedName(pleach, requested, Optional.empty()));
    Database database = RequestDatabases.track(create.get());
    try {
      return name.map(database::setName).orElse(database);
    } catch (IllegalArgumentException e) {
      pleach.leaveDatabase(database.id(), UnsentChanges.DISCARD);
      throw e;
    }
  }

  /** Joins a database with an optional name. Fails if another database already has the name. */
  public static Database join(
      Pleach pleach, Optional<String> name, Invite invite, Supplier<Database> join) {
    name.ifPresent(
        requested -> requireUnusedName(pleach, requested, Optional.of(invite.database())));
    Database database = RequestDatabases.track(join.get());
    return name.map(database::setName).orElse(database);
  }

  private static void requireUnusedName(Pleach pleach, String name, Optional<DatabaseId> own) {
    if (named(pleach, name).filter(one -> !own.equals(Optional.of(one.id()))).isPresent()) {
      throw new Failures.BadInputException(
          "a database named '"
              + name
              + "' already exists on this node: choose another name, or"
              + " rename the existing database");
    }
  }
}
