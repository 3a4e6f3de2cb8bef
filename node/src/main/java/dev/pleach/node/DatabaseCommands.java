package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.MemberWords;
import dev.pleach.node.internal.text.QrCode;
import dev.pleach.node.internal.text.StatusText;
import dev.pleach.node.internal.text.Terminal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Databases, and who may do what in closed ones. */
@Command(name = "database", description = "Databases.")
final class DatabaseCommands extends CommandGroup {
  private static final String ROLES = "relay, read, write, admin or owner.";
  private static final String ONLY = "Collections that a writer may write, or a reader read (all).";
  private static final String MEMBER_HELP = "A name, an id, or the first letters of one.";

  @Command(name = "create", description = "Creates a database and prints its address.")
  void create(
      @Parameters(paramLabel = "DATABASE", arity = "0..1", description = JoinCommand.NAME_HELP)
          @Nullable String databaseName,
      @Option(
              names = "--closed",
              description = "Only invited members can read or write, each according to a role.")
          boolean isClosed,
      @Option(
              names = "--key-per-collection",
              description =
                  "With --closed: readers can be limited to collections. Cannot be changed later.")
          boolean hasKeyPerCollection,
      @Option(
              names = "--name",
              paramLabel = "NAME",
              description = "With --closed: your own name as its owner.")
          @Nullable String name) {
    if (name != null && !isClosed) {
      throw new Failures.BadInputException(
          "--name needs --closed, for it names the owner; a database is named by 'database create "
              + name
              + "'");
    }
    if (hasKeyPerCollection && !isClosed) {
      throw new Failures.BadInputException("--key-per-collection needs --closed; add it");
    }
    ObjectNode arguments = isClosed ? Json.node("closed", true) : Json.node();
    Optional.ofNullable(databaseName).ifPresent(given -> arguments.put("databaseName", given));
    if (hasKeyPerCollection) {
      arguments.put("keyPerCollection", true);
    }
    client().stream(
        "database/create",
        name == null ? arguments : arguments.put("name", name),
        DatabaseCommands::showCreated);
  }

  private static void showCreated(JsonNode answer) {
    Json.print(answer);
    if (answer.path("onlyOwner").asBoolean()) {
      System.err.println("pleach: " + StatusText.ONLY_OWNER + "; " + StatusText.ANOTHER_OWNER);
    }
  }

  @Command(name = "join", description = "Joins the database of an invite or an address.")
  void join(
      @Parameters(paramLabel = "LINK", arity = "1..*", description = JoinCommand.LINK_HELP)
          List<String> link,
      @Option(names = "--collection", paramLabel = "PATTERN", description = JoinCommand.KEEP_HELP)
          @Nullable List<String> patterns,
      @Option(names = "--name", paramLabel = "NAME", description = JoinCommand.NAME_HELP)
          @Nullable String name) {
    ObjectNode arguments = Json.node("address", JoinCommand.text(link));
    Optional.ofNullable(name).ifPresent(given -> arguments.put("databaseName", given));
    call(
        "database/join",
        patterns == null ? arguments : arguments.setAll(Json.node("patterns", patterns)));
  }

  @Command(
      name = "keep",
      description = {
        "Sets which collections come to this node by themselves; without a PATTERN prints it.",
        "The others are known by name, and come when a command names them. What is here stays"
            + " until 'collection drop'."
      })
  void keep(
      @Parameters(
              paramLabel = "PATTERN",
              arity = "0..*",
              description =
                  "A name in which * stands for any characters: 'house-5/*', or '*' for all.")
          @Nullable List<String> patterns,
      @Option(names = "--none", description = "No collection comes by itself.") boolean isNone) {
    if (isNone && patterns != null) {
      throw new Failures.BadInputException("--none cannot be combined with a PATTERN");
    }
    if (patterns == null && !isNone) {
      call("database/keep");
    } else {
      call("database/keep", "patterns", Objects.requireNonNullElse(patterns, List.of()));
    }
  }

  @Command(
      name = "share",
      description = {
        "Prints an invite, for 'pleach join' on another device; on a terminal as a"
            + " QR code too.",
        "Anyone who has it can read and write. In a closed database it gives no"
            + " rights: see 'invite'."
      })
  void share() {
    client().stream("database/share", Json.node(), DatabaseCommands::showInvite);
  }

  @Command(
      name = "host",
      description = {
        "Asks a node that was started with --host-for to keep this database, and keeps that"
            + " node up to date from now on. Prints what the user has there.",
        "That node can read an open database; of a closed one it becomes a relay."
      })
  void host(
      @Parameters(paramLabel = "MULTIADDR", description = "The address of that node.")
          String address,
      @Parameters(paramLabel = "TOKEN", description = "From its operator.") String token) {
    call("database/host", Json.node("address", address, "hostToken", token));
  }

  @Command(
      name = "users",
      description = "Lists the users whose databases this node hosts, with what they take.")
  void users() {
    call("database/users");
  }

  @Command(
      name = "invite",
      description =
          "Invites somebody to a closed database: prints a link for 'pleach join',"
              + " which one device can use; on a terminal as a QR code too.")
  void invite(
      @Option(names = "--role", paramLabel = "ROLE", description = "What they may do: " + ROLES)
          @Nullable String role,
      @Option(names = "--name", paramLabel = "NAME", description = "The name of the person.")
          @Nullable String name,
      @Option(
              names = "--expires",
              paramLabel = "TIME",
              description = "How long the link is valid: 30m, 12h, 7d (the default), 4w or never.")
          @Nullable String expires,
      @Option(
              names = {"--collections", "--collection"},
              paramLabel = "COLLECTION",
              split = ",",
              description = ONLY)
          @Nullable List<String> collections,
      @Option(
              names = "--own-device",
              description = "Invites another device of your own, with your rights.")
          boolean isOwnDevice) {
    if (isOwnDevice && (role != null || name != null || collections != null)) {
      throw new Failures.BadInputException(
          "--own-device can be combined only with --expires: the device gets your own name and rights");
    }
    ObjectNode arguments = only(Json.node("ownDevice", isOwnDevice), collections);
    if (role != null) {
      arguments.put("role", role);
    } else if (!isOwnDevice) {
      throw new Failures.BadInputException("--role is needed: " + ROLES);
    }
    if (name != null) {
      arguments.put("name", name);
    }
    if (expires != null) {
      arguments.put("expires", expires);
    }
    client().stream("database/invite", arguments, DatabaseCommands::showInvite);
  }

  private static ObjectNode only(ObjectNode arguments, @Nullable List<String> collections) {
    return collections == null
        ? arguments
        : arguments.setAll(Json.node("collections", collections));
  }

  private static void showInvite(JsonNode answer) {
    String link = answer.path("link").asText();
    Json.print(Json.object("link", link));
    QrCode code = QrCode.of(link.toUpperCase(Locale.ROOT));
    if (Terminal.hasColumns(code.columns())) {
      System.err.print(code.terminal());
    }
    if (answer.has("warning")) {
      System.err.println("pleach: " + answer.path("warning").asText());
    }
  }

  @Command(
      name = "members",
      description = {
        "Lists the members of a closed database, their devices, and open invites.",
        "Prints text on a terminal, and JSON to a file or another program."
      })
  void members(
      @Option(names = "--text", description = "Prints text in any case.") boolean isText,
      @Option(names = "--json", description = "Prints JSON in any case.") boolean isJson) {
    if (!isText && (isJson || !Terminal.isThere())) {
      call("database/members");
      return;
    }
    List<JsonNode> members = new ArrayList<>();
    client().stream("database/members", Json.node(), members::add);
    MemberWords.list(members, Instant.now(), ZoneId.systemDefault()).forEach(Json::print);
  }

  @Command(
      name = "grant",
      description = {
        "Changes the role of a member of a closed database.",
        "One that was removed becomes a member again, and all it has ever written counts."
      })
  void grant(
      @Parameters(paramLabel = "MEMBER", description = MEMBER_HELP) String member,
      @Option(names = "--role", required = true, paramLabel = "ROLE", description = ROLES)
          String role,
      @Option(
              names = {"--collections", "--collection"},
              paramLabel = "COLLECTION",
              split = ",",
              description = ONLY)
          @Nullable List<String> collections) {
    call("database/grant", only(Json.node("member", member, "role", role), collections));
  }

  @Command(
      name = "revoke",
      description = {
        "Removes a member from a closed database, or revokes an invite.",
        "What they wrote and others received until now stays, and they keep what"
            + " they have read."
      })
  void revoke(
      @Parameters(paramLabel = "MEMBER", arity = "0..1", description = MEMBER_HELP)
          @Nullable String member,
      @Option(
              names = "--device",
              paramLabel = "PEER",
              description = "Removes only this device; its member stays.")
          @Nullable String device) {
    if ((member == null) == (device == null)) {
      throw new Failures.BadInputException(
          "name a MEMBER to remove, or a single device by --device PEER; 'client database"
              + " members' lists them");
    }
    call(
        "database/revoke",
        member == null ? "device" : "member",
        Objects.requireNonNullElse(member, device));
  }

  @Command(name = "rename", description = "Gives a database a name on this node, or another one.")
  void rename(@Parameters(paramLabel = "NAME", description = JoinCommand.NAME_HELP) String name) {
    call("database/rename", "databaseName", name);
  }

  @Command(
      name = "leave",
      description = {
        "Stops syncing a database, and prints its address.",
        "Its documents stay on the disk, and joining again shows them again."
      })
  void leave() {
    call("database/leave");
  }

  @Command(name = "address", description = "Prints the address with which others can join.")
  void address() {
    call("database/address");
  }

  @Command(name = "list", description = "Lists the databases of the node.")
  void list() {
    call("database/list");
  }
}
