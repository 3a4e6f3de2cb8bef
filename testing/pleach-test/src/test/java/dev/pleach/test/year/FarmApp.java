package dev.pleach.test.year;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.replica.CollectionRules;
import dev.pleach.test.year.FarmVersions.Animal;
import dev.pleach.test.year.FarmVersions.Site;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The records of a farm in one of {@linkplain FarmVersions four versions}: animals, a tree of
 * places, and a stock with its movements. Version 3 also replaces an index, and protects the prices
 * with a rule.
 */
final class FarmApp extends App {
  static final String OFFICE = "office";
  private static final String NAME = "farm";
  private static final List<String> COLLECTIONS = List.of("animals", "sites", "stock", "movements");

  record Item(String id, long count, long price) {}

  record Movement(String id, String item, long quantity, Instant at) {}

  record Total(String id, long quantity) {}

  final int version;

  /** The version to which the application asks its user to update, or 0. */
  int offeredVersion;

  // The following five fields are null until the collections have arrived.
  FarmForm<Animal, ?> animals;
  FarmForm<Site, ?> sites;
  TypedCollection<Item> stock;
  TypedCollection<Movement> movements;
  UndoManager undo;

  private final String user;
  private Optional<Database> farm;

  /**
   * Starts the application.
   *
   * @param isInBackground true if the system starts the application only to sync, so that nothing
   *     watches the status until {@link #showStatusBar}
   */
  FarmApp(Pleach pleach, String user, int version, boolean isInBackground) {
    super(pleach);
    this.user = user;
    this.version = version;
    farm = pleach.findDatabase(NAME);
    if (!isInBackground) {
      showStatusBar();
    }
  }

  void showStatusBar() {
    if (!hasDatabase()) {
      farm.ifPresent(this::use);
    }
  }

  void create(Consumer<String> showRecoveryLink, String host, String token) {
    DatabaseOptions options =
        DatabaseOptions.defaults().withMemberName(OFFICE).withRecoveryLink(showRecoveryLink);
    farm = Optional.of(pleach.privateDatabase(NAME, options));
    showStatusBar();
    COLLECTIONS.forEach(database()::createCollection);
    database().setRules("movements", CollectionRules.NONE.withCreatorOnly());
    database().hostAt(host, token);
  }

  void join(String link) {
    farm = Optional.of(pleach.join(Invite.parse(link), user, List.of("*")).setName(NAME));
    showStatusBar();
  }

  @Override
  boolean openScreens() {
    if (undo == null) {
      farm.filter(one -> one.collectionNames().containsAll(COLLECTIONS)).ifPresent(this::open);
    }
    return undo != null;
  }

  private void open(Database database) {
    Collection herd = database.collection("animals");
    herd.setSchema(FarmVersions.schema(version));
    herd.watchNewerSchema(newer -> offeredVersion = newer);
    Index byStatus = Index.ascending("status");
    herd.createIndex(version < 3 ? byStatus : byStatus.then("weight"));
    if (version >= 3) {
      herd.dropIndex(byStatus);
      if (user.equals(OFFICE) && database.rules("stock").fields().isEmpty()) {
        database.setRules("stock", CollectionRules.NONE.withField("price", Role.ADMIN));
      }
    }
    database.collection("movements").createIndex(Index.ascending("at"));
    animals = FarmVersions.animals(herd, version);
    sites = FarmVersions.sites(database.collection("sites"), version);
    stock = database.collection("stock", Item.class);
    movements = database.collection("movements", Movement.class);
    undo = database.undoManager();
  }

  /** Returns an id that the rule of the movements lets this member insert. */
  String ownId(String name) {
    return database().members().self().orElseThrow().id() + ":" + name;
  }

  /** Stores a movement, and changes the count of its item. */
  void move(Movement movement) {
    database()
        .runInTransaction(
            transaction -> {
              transaction
                  .collection("stock")
                  .updateOne(
                      Filter.eq("_id", movement.item()), Update.inc("count", movement.quantity()));
              transaction.collection("movements", Movement.class).insertOne(movement);
            });
  }

  /** Returns the sum of the recent movements of each item. */
  Map<String, Long> report(Instant since) {
    return movements
        .documents()
        .aggregate(
            Stage.match(Filter.gte("at", since)),
            Stage.group("item", Accumulator.sum("quantity", "quantity")))
        .as(Total.class)
        .toList()
        .stream()
        .collect(Collectors.toMap(Total::id, Total::quantity));
  }
}
