package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Hosting;
import dev.pleach.docdb.UserSettings;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.Sizes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Implements the HTTP endpoints with which the operator of a host manages users. The endpoints for
 * the node's page omit the addresses of public databases, because such an address grants access.
 */
final class UserApi {
  private static final int DEFAULT_LIMIT = 100;

  /** The number of users that the page shows at a time. */
  private static final int PAGE_LIMIT = 50;

  private final Hosting hosting;

  UserApi(Hosting hosting) {
    this.hosting = hosting;
  }

  Map<String, AdminServer.Handler> handlers() {
    Map<String, AdminServer.Handler> handlers = new HashMap<>();
    handlers.put("user/list", this::list);
    handlers.put("user/show", (in, out) -> out.send(show(in, DatabaseId::address)));
    handlers.put("user/quota", (in, out) -> out.send(setQuota(in)));
    handlers.put("user/block", (in, out) -> out.send(setBlocked(in, true)));
    handlers.put("user/unblock", (in, out) -> out.send(setBlocked(in, false)));
    handlers.put("user/delete", (in, out) -> out.send(delete(in, DatabaseId::address)));
    String page = AdminServer.PAGE_USERS;
    handlers.put(page + "list", (in, out) -> out.send(search(in)));
    handlers.put(page + "show", (in, out) -> out.send(show(in, UserApi::label)));
    handlers.put(page + "quota", (in, out) -> out.send(setQuota(in)));
    handlers.put(page + "block", (in, out) -> out.send(setBlocked(in, true)));
    handlers.put(page + "unblock", (in, out) -> out.send(setBlocked(in, false)));
    handlers.put(page + "delete", (in, out) -> out.send(delete(in, UserApi::label)));
    return handlers;
  }

  static ObjectNode toJson(HostedUser user) {
    return Json.node(
        "user", user.name(),
        "databases", user.databases(),
        "bytes", user.bytes(),
        "bytesMax", user.bytesMax(),
        "full", user.isFull(),
        "blocked", user.isBlocked());
  }

  private static String label(DatabaseId database) {
    return database.isPrivate()
        ? database.address()
        : "public database " + ApiBridge.keyOf(database);
  }

  private void list(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    int limit = (int) positive(in, "limit", Integer.MAX_VALUE).orElse(DEFAULT_LIMIT);
    out.sendEach(find(in, limit), UserApi::toJson);
  }

  private ObjectNode search(JsonNode in) {
    List<HostedUser> found = find(in, PAGE_LIMIT + 1);
    ObjectNode json = Json.node("total", hosting.userCount(), "more", found.size() > PAGE_LIMIT);
    ArrayNode users = json.putArray("users");
    found.stream().limit(PAGE_LIMIT).forEach(user -> users.add(toJson(user)));
    return json;
  }

  private List<HostedUser> find(JsonNode in, int limit) {
    requireHosting();
    return hosting.users(in.path("prefix").asText(""), limit);
  }

  private ObjectNode show(JsonNode in, Function<DatabaseId, String> format) {
    String name = user(in);
    ObjectNode json =
        hosting
            .user(name)
            .map(this::withSettings)
            .orElseThrow(
                () ->
                    new Failures.BadInputException(
                        "the user '" + name + "' has no database and no settings on this node"));
    hosting.databasesOf(name).stream().map(format).forEach(json.putArray("addresses")::add);
    return json;
  }

  private ObjectNode withSettings(HostedUser user) {
    UserSettings settings = hosting.settings(user.name());
    ObjectNode json = toJson(user);
    ObjectNode own = json.putObject("ownLimits");
    settings.bytesMax().ifPresent(bytes -> own.put("bytesMax", bytes));
    settings.databasesMax().ifPresent(count -> own.put("databasesMax", count));
    return json;
  }

  private ObjectNode setQuota(JsonNode in) {
    String user = user(in);
    boolean resets = in.path("default").asBoolean();
    OptionalLong bytes =
        in.path("bytesMax").isTextual()
            ? OptionalLong.of(Sizes.parse(in.path("bytesMax").asText()))
            : positive(in, "bytesMax", Long.MAX_VALUE);
    OptionalLong databases = positive(in, "databasesMax", Integer.MAX_VALUE);
    if (!resets && bytes.isEmpty() && databases.isEmpty()) {
      throw new Failures.BadInputException(
          "give 'bytesMax' (--bytes), 'databasesMax' (--databases) or 'default' (--default)");
    }
    return withSettings(
        hosting.updateSettings(
            user,
            current -> {
              UserSettings changed = resets ? current.withDefaultLimits() : current;
              changed = bytes.isPresent() ? changed.withBytesMax(bytes.getAsLong()) : changed;
              return databases.isPresent()
                  ? changed.withDatabasesMax((int) databases.getAsLong())
                  : changed;
            }));
  }

  private ObjectNode setBlocked(JsonNode in, boolean isBlocked) {
    return withSettings(hosting.updateSettings(user(in), old -> old.withBlocked(isBlocked)));
  }

  private ObjectNode delete(JsonNode in, Function<DatabaseId, String> format) {
    String user = user(in);
    List<DatabaseId> deleted = hosting.deleteDatabases(user);
    ObjectNode json = Json.node("user", user, "blocked", hosting.settings(user).isBlocked());
    deleted.stream().map(format).forEach(json.putArray("deleted")::add);
    hosting.databasesOf(user).stream().map(format).forEach(json.putArray("kept")::add);
    return json;
  }

  private String user(JsonNode in) {
    requireHosting();
    return AdminApi.requiredString(in, "user");
  }

  private void requireHosting() {
    if (!hosting.isEnabled()) {
      throw new Failures.BadInputException(
          "this node hosts no users: start the node with --host-for or --server");
    }
  }

  private static OptionalLong positive(JsonNode in, String field, long max) {
    if (!in.hasNonNull(field)) {
      return OptionalLong.empty();
    }
    JsonNode value = in.path(field);
    if (!value.canConvertToExactIntegral()
        || !value.canConvertToLong()
        || value.asLong() < 1
        || value.asLong() > max) {
      throw new Failures.BadInputException(
          "'" + field + "' must be an integer from 1 to " + max + ", got " + value);
    }
    return OptionalLong.of(value.asLong());
  }
}
