package dev.pleach.node.internal.runtime;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.node.internal.text.Failures;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The databases of a node by what people call them. */
public final class NamedDatabases {
  private static final int NAMES_SHOWN = 100;

  private NamedDatabases() {}

  /** Returns the database of a name or an address; unlike a program's call it creates none. */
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
              + "' here; "
              + (names.isEmpty()
                  ? "none has a name, and 'client database list' shows their addresses"
                  : "the names are: " + String.join(", ", names)));
    }
  }

  /** Creates a database; if it cannot have the name, none is left behind. */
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

  /** Joins a database, unless another one has the name. */
  public static Database join(
      Pleach pleach, Optional<String> name, Invite invite, Supplier<Database> join) {
    name.ifPresent(wanted -> requireFree(pleach, wanted, Optional.of(invite.database())));
    Database database = LentDatabases.lend(join.get());
    return name.map(database::setName).orElse(database);
  }

  private static void requireFree(Pleach pleach, String name, Optional<DatabaseId> own) {
    if (named(pleach, name).filter(one -> !own.equals(Optional.of(one.id()))).isPresent()) {
      throw new Failures.BadInputException(
          "a database is called '"
              + name
              + "' here already: take another name, or rename that one");
    }
  }
}
