package dev.pleach.node.internal.runtime;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.node.internal.text.Failures;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds, creates and joins the databases of a node by their local names. */
public final class NamedDatabases {
  private static final int NAMES_SHOWN = 100;

  private NamedDatabases() {}

  /**
   * Returns the database with the given name or address. Unlike the library call, this method never
   * creates a database.
   */
  public static Database find(Pleach pleach, String given) {
    return named(pleach, given)
        .orElseGet(() -> LentDatabases.lend(pleach.database(address(pleach, given))));
  }

  private static Optional<Database> named(Pleach pleach, String name) {
    return pleach.findDatabase(name).map(LentDatabases::lend);
  }

  private static DatabaseId address(Pleach pleach, String given) {
    try {
      return DatabaseId.parse(given);
    } catch (IllegalArgumentException e) {
      if (given.strip().matches("(?is)pleach[1:].*")) {
        throw e;
      }
      List<String> names =
          pleach.databases().stream()
              .flatMap(one -> LentDatabases.lend(one).name().stream())
              .limit(NAMES_SHOWN)
              .sorted()
              .toList();
      throw new Failures.BadInputException(
          "no database has the name or address '"
              + given
              + "' on this node; "
              + (names.isEmpty()
                  ? "no database has a name, and 'client database list' shows the addresses"
                  : "the names are: " + String.join(", ", names)));
    }
  }

  /** Creates a database with an optional name. If the name cannot be set, no database remains. */
  public static Database create(Pleach pleach, Optional<String> name, Supplier<Database> create) {
    name.ifPresent(wanted -> requireFree(pleach, wanted, Optional.empty()));
    Database database = LentDatabases.lend(create.get());
    try {
      return name.map(database::setName).orElse(database);
    } catch (IllegalArgumentException e) {
      pleach.leaveDatabase(database.id());
      throw e;
    }
  }

  /** Joins a database with an optional name. Fails if another database already has the name. */
  public static Database join(
      Pleach pleach, Optional<String> name, Invite invite, Supplier<Database> join) {
    name.ifPresent(wanted -> requireFree(pleach, wanted, Optional.of(invite.database())));
    Database database = LentDatabases.lend(join.get());
    return name.map(database::setName).orElse(database);
  }

  private static void requireFree(Pleach pleach, String name, Optional<DatabaseId> own) {
    if (named(pleach, name).filter(one -> !own.equals(Optional.of(one.id()))).isPresent()) {
      throw new Failures.BadInputException(
          "a database named '"
              + name
              + "' already exists on this node: choose another name, or"
              + " rename the existing database");
    }
  }
}
