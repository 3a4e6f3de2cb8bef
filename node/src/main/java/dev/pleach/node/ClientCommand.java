package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.internal.http.AdminServer;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.StatusText;
import dev.pleach.node.internal.text.Terminal;
import dev.pleach.node.internal.text.TextDecoder;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Talks to a running node; one JSON value per line. */
@Command(name = "client", description = "Talks to a running node; prints one JSON value per line.")
final class ClientCommand extends CommandGroup {
  /** After so long it is said what a status waits for. */
  private static final int PATIENCE_SECONDS = 3;

  @Mixin private NodeClient client = new NodeClient();

  /** Adds the groups below {@code client}. */
  static void addGroups(CommandLine all, Subcommands subcommands) {
    all.getSubcommands().values().stream()
        .filter(command -> command.getCommand() instanceof ClientCommand)
        .forEach(
            client ->
                subcommands.addTo(
                    client,
                    DatabaseCommands.class,
                    CollectionGroup.class,
                    DocCommands.class,
                    IndexCommands.class,
                    P2pGroup.class));
  }

  @Command(
      name = "status",
      description = {
        "Shows the state of the node: peers, replicators, what is not synced yet, errors.",
        "Prints text on a terminal, and JSON to a file or another program."
      })
  void status(
      @Option(names = "--text", description = "Prints text in any case.") boolean isText,
      @Option(names = "--json", description = "Prints JSON in any case.") boolean isJson,
      @Option(
              names = "--no-roots",
              description =
                  "Leaves out the hashes that show whether two nodes have the same documents."
                      + " To compute them the node reads all its documents.")
          boolean isWithoutRoots) {
    boolean isForPeople = isText || !isJson && Terminal.isThere();
    boolean hasRoots = !isForPeople && !isWithoutRoots;
    CompletableFuture<Void> answered = new CompletableFuture<>();
    if (hasRoots) {
      answered.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).exceptionally(ClientCommand::sayWhy);
    }
    client.stream(
        "status",
        Json.node("roots", hasRoots),
        status -> {
          answered.complete(null);
          if (isForPeople) {
            StatusText.of(status, Instant.now(), ZoneId.systemDefault()).forEach(Json::print);
          } else {
            Json.print(status);
          }
        });
  }

  private static @Nullable Void sayWhy(Throwable late) {
    System.err.println(
        "pleach: the node reads all its documents to compute hashes; --no-roots leaves them out");
    return null;
  }

  @Command(
      name = "compact",
      description = {
        "Clears the node's files of what was erased or dropped, and gives its room back.",
        "The node goes on working meanwhile, and does this by itself within some hours."
      })
  void compact() {
    call("compact");
  }

  @Command(name = "watch", description = "Prints each change of a collection, until interrupted.")
  void watch(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Option(
              names = "--existing",
              description =
                  "Prints the existing documents first, each as added; changes made meanwhile follow.")
          boolean isExisting) {
    call(NodeClient.WATCH, Json.node("collection", collection, "existing", isExisting));
  }

  /** Collections. */
  @Command(
      name = "collection",
      description = "Collections.",
      subcommands = ErasingCommand.EraseCollection.class)
  static final class CollectionGroup extends CommandGroup {
    @Command(name = "create", description = "Creates a collection.")
    void create(@Parameters(paramLabel = "COLLECTION") String name) {
      call("collection/create", "collection", name);
    }

    @Command(
        name = "list",
        description = {
          "Lists the collections of the database, each with its state.",
          "'here': on this node. 'elsewhere': known by name; it comes when a command names it, and"
              + " is 'arriving' until a peer or a storage has given all of it."
        })
    void list(
        @Option(names = "--here", description = "Only those that are here or arriving.")
            boolean isHereOnly) {
      call("collection/list", "here", isHereOnly);
    }

    @Command(
        name = "status",
        description =
            "Prints how many documents of a collection are here, deleted ones too, and which"
                + " connected peers and storages have all of them.")
    void status(@Parameters(paramLabel = "COLLECTION") String name) {
      call("collection/status", "collection", name);
    }

    @Command(
        name = "drop",
        description = {
          "Deletes a collection from this node only, with its indexes and its schema.",
          "Changes that no other device has are lost. On a terminal it asks first, unless a peer"
              + " or a storage is known to have all of it."
        })
    void drop(
        @Parameters(paramLabel = "COLLECTION") String name,
        @Option(
                names = {"--yes", "-y"},
                description = "Does not ask.")
            boolean isSure) {
      if (!isSure && Terminal.isThere()) {
        List<JsonNode> status = new ArrayList<>();
        client().stream("collection/status", Json.node("collection", name), status::add);
        DropWarning.confirm(status.get(0), Terminal::agrees);
      }
      client().stream(
          "collection/drop",
          Json.node("collection", name),
          dropped -> {
            Json.print(dropped);
            if (dropped.has("documents")) { // nodes of before delete nothing
              System.err.println("pleach: " + DropWarning.told(dropped));
            }
          });
    }
  }

  /** The network. */
  @Command(
      name = "p2p",
      description = "Connections to other nodes.",
      subcommands = {ReplicatorGroup.class, PubsubGroup.class})
  static final class P2pGroup extends CommandGroup {
    @Command(name = "info", description = "Prints peer id and listen addresses.")
    void info() {
      call("p2p/info");
    }

    @Command(name = "peers", description = "Lists the connected peers.")
    void peers() {
      call("p2p/peers");
    }

    @Command(name = "connect", description = "Connects to a peer once.")
    void connect(@Parameters(paramLabel = "MULTIADDR") String address) {
      call("p2p/connect", "address", address);
    }

    @Command(name = "disconnect", description = "Ends the connection to a peer.")
    void disconnect(@Parameters(paramLabel = "PEERID") String peer) {
      call("p2p/disconnect", "peer", peer);
    }
  }

  /** Short messages to whoever listens. */
  @Command(
      name = "pubsub",
      description = {
        "Short messages to all who subscribe to a topic at that moment; nothing is stored.",
        "With --database only members of that database can send and receive them."
      })
  static final class PubsubGroup extends CommandGroup {
    @Command(
        name = "subscribe",
        description = {
          "Prints each message, until interrupted.",
          "Each has 'from', its sender, and 'text', or 'base64' if it is not text."
        })
    void subscribe(@Parameters(paramLabel = "TOPIC") String topic) {
      call(NodeClient.SUBSCRIBE, "topic", topic);
    }

    @Command(name = "publish", description = "Sends a message.")
    void publish(
        @Parameters(paramLabel = "TOPIC") String topic,
        @Parameters(
                paramLabel = "MESSAGE",
                description = "The text, or - to read it from standard input.")
            String message,
        @Option(names = "--base64", description = "MESSAGE is the bytes to send, in base64.")
            boolean isBase64) {
      String said =
          message.equals("-") ? TextDecoder.standardInput(AdminServer.BODY_BYTES_MAX) : message;
      call("p2p/pubsub/publish", "topic", topic, isBase64 ? "base64" : "text", said);
    }
  }

  /** Duties to keep peers up to date. */
  @Command(
      name = "replicator",
      description = "Peers that the node keeps in sync with, also after a restart.")
  static final class ReplicatorGroup extends CommandGroup {
    @Command(
        name = "add",
        description = {
          "Keeps in sync with a peer, in everything or in some collections.",
          "Nothing else is exchanged with that peer."
        })
    void add(
        @Parameters(paramLabel = "MULTIADDR") String address,
        @Option(
                names = "--collection",
                paramLabel = "COLLECTION",
                description =
                    "Only this one; may be given several times, and more can be added later.")
            @Nullable List<String> collections,
        @Option(names = "--pull-only", description = "Takes the peer's documents, and sends none.")
            boolean isPullOnly,
        @Option(
                names = "--push-only",
                description = "Sends documents, and takes none of the peer's.")
            boolean isPushOnly) {
      List<String> named = collections == null ? List.of() : collections;
      call(
          "p2p/replicator/add",
          "address",
          address,
          "collections",
          named,
          "pullOnly",
          isPullOnly,
          "pushOnly",
          isPushOnly);
    }

    @Command(
        name = "pause",
        description = "Stops syncing with the peer until 'resume', also after a restart.")
    void pause(@Parameters(paramLabel = "MULTIADDR") String address) {
      call("p2p/replicator/pause", "address", address);
    }

    @Command(name = "resume", description = "Syncs with the peer again.")
    void resume(@Parameters(paramLabel = "MULTIADDR") String address) {
      call("p2p/replicator/resume", "address", address);
    }

    @Command(name = "list", description = "Lists the replicators and their state.")
    void list() {
      call("p2p/replicator/list");
    }

    @Command(name = "remove", description = "Stops syncing with the peer, and disconnects.")
    void remove(@Parameters(paramLabel = "MULTIADDR") String address) {
      call("p2p/replicator/remove", "address", address);
    }
  }
}
