package dev.pleach.browser.engine;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.internal.Founding;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.DatabaseDraft;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the steps with which a page opens or creates a named private database. The page holds the
 * prepared database, so another engine can store the database. See
 * docs/design/0052-opening-a-database.md.
 */
final class PrivateDatabaseCalls {
  private final Pleach pleach;
  private final DatabaseCalls databases;
  private final InviteLinks links;

  /**
   * The fencing token of the latest link for each name. The last call of a closed tab may arrive
   * after another tab has shown a newer link.
   */
  private final Map<String, String> latestTokens = new HashMap<>();

  PrivateDatabaseCalls(Pleach pleach, DatabaseCalls databases, InviteLinks links) {
    this.pleach = pleach;
    this.databases = databases;
    this.links = links;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "openPrivateDatabase",
            in -> toResult(ApiBridge.openPrivateDatabase(pleach, in.string("name"))),
        "privateDatabase",
            in -> DatabaseCalls.describe(pleach.privateDatabase(in.string("name"), options(in))),
        "preparePrivateDatabase", this::prepare,
        "storePrivateDatabase", this::store,
        "hasKeyPerCollection", this::hasKeyPerCollection);
  }

  private static DatabaseOptions options(Arguments in) {
    return DatabaseOptions.defaults()
        .withMemberName(in.optionalString("memberName").orElse(""))
        .withKeyPerCollection(in.isSet("keyPerCollection"));
  }

  private Value toResult(Optional<Database> database) {
    return database.map(DatabaseCalls::describe).orElse(Value.NULL);
  }

  /** Returns a recovery link and the arguments for {@link #store}, or null if the name exists. */
  private Value prepare(Arguments in) {
    String name = in.string("name");
    if (ApiBridge.hasPrivateDatabase(pleach, name)) {
      return Value.NULL;
    }
    DatabaseDraft draft = ApiBridge.preparePrivateDatabase(pleach, options(in));
    latestTokens.put(name, in.string("token"));
    return Document.of(
            "link", links.withoutWarning(draft.recoveryInvite()),
            "id", draft.genesis().database().bytes(),
            "entry", draft.genesis().entry(),
            "author", draft.author().bytes())
        .toValue();
  }

  /** Returns the stored database, or null if the page must prepare another database. */
  private Value store(Arguments in) {
    String name = in.string("name");
    String token = in.string("token");
    if (!latestTokens.getOrDefault(name, token).equals(token)) {
      return Value.NULL;
    }
    Founding genesis =
        new Founding(DatabaseId.of(in.bytes("id")), in.bytes("entry"), Optional.empty());
    Optional<Database> stored =
        ApiBridge.storePrivateDatabase(pleach, name, genesis, AuthorId.of(in.bytes("author")));
    if (stored.isPresent()) {
      latestTokens.remove(name);
    }
    return toResult(stored);
  }

  private Value hasKeyPerCollection(Arguments in) {
    Database database = databases.database(in);
    return Value.of(database.isPrivate() && database.members().hasKeyPerCollection());
  }
}
