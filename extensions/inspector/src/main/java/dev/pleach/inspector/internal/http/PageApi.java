package dev.pleach.inspector.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Hosting;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.MemberText;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.Replica;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Implements the HTTP endpoints for the node's own web page. All endpoints except {@code
 * page-invite} are read-only, and return nothing that would allow joining a database: databases are
 * identified by a hash of their id, and topics are omitted.
 */
final class PageApi {
  /**
   * The maximum number of commit groups that are returned for a document. The newest groups are
   * returned.
   */
  private static final int GROUPS_MAX = 200;

  private static final Duration COUNT_TIME_LIMIT = Duration.ofMillis(500);
  private static final int ATTACHMENTS_MAX = 50;

  /** The maximum number of hosted databases in the status. A busy host has thousands in memory. */
  private static final int HOSTED_DATABASES_MAX = 64;

  /** The maximum number of unsaved databases that the status loads. The others are counted. */
  private static final int UNSAVED_DATABASES_MAX = 64;

  private static final int FOUND_DATABASES_MAX = 20;

  /** The status omits WebRTC addresses, because a room name gives access to the room. */
  private static final String ROOM_ADDRESS_PREFIX = "/pleach-room/";

  private final ServedNode node;
  private final Replica replica;
  private final Supplier<ObjectNode> status;

  PageApi(ServedNode node, Supplier<ObjectNode> status) {
    this.node = node;
    this.replica = node.replica();
    this.status = status;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of(
        AdminServer.PAGE + "status",
        (_, out) -> out.send(status()),
        AdminServer.PAGE + "diagnose",
        (_, out) -> out.send(Json.node("text", node.pleach().diagnose().toText())),
        AdminServer.PAGE + "devices",
        this::devices,
        AdminServer.PAGE + "members",
        this::members,
        AdminServer.PAGE + "image",
        this::image,
        AdminServer.PAGE + "documents",
        (in, out) -> out.send(new DocumentPage(collection(in), in).read()),
        AdminServer.PAGE + "databases",
        this::databases,
        AdminServer.PAGE + "history",
        this::history,
        AdminServer.PAGE_INVITE,
        this::invite,
        AdminServer.PAGE + "at",
        this::at);
  }

  private ObjectNode status() {
    node.storeFailure()
        .ifPresent(
            why -> {
              throw new Failures.FailedException(why);
            });
    ObjectNode all = status.get();
    all.remove("closedDatabases");
    all.path("pools").forEach(pool -> ((ObjectNode) pool).remove("topic"));
    ArrayNode listen = all.putArray("listen");
    replica.listenAddresses().stream()
        .map(address -> address.text())
        .filter(address -> !address.startsWith(ROOM_ADDRESS_PREFIX))
        .forEach(listen::add);
    DocumentCounter counter = new DocumentCounter(COUNT_TIME_LIMIT);
    ArrayNode databases = all.putArray("databases");
    Hosting hosting = node.pleach().hosting();
    if (hosting.isEnabled()) {
      all.put("users", hosting.userCount());
    }
    all.put("embedded", node.isEmbedded()).put("readOnly", node.isReadOnly());
    all.put("databaseCount", node.pleach().databaseCount());
    List<Database> unsaved = node.pleach().unsavedDatabases();
    unsaved.forEach(RequestDatabases::track);
    Map<DatabaseId, Database> listed = new LinkedHashMap<>();
    unsaved.stream().limit(UNSAVED_DATABASES_MAX).forEach(one -> listed.put(one.id(), one));
    int hosted = 0;
    for (Database database : RequestDatabases.loaded(node.pleach())) {
      if (hosting.userOf(database.id()).isEmpty() || ++hosted <= HOSTED_DATABASES_MAX) {
        listed.putIfAbsent(database.id(), database);
      }
    }
    listed.values().forEach(database -> databases.add(describe(database, counter)));
    all.put(
        "unlistedUnsaved", unsaved.stream().filter(one -> !listed.containsKey(one.id())).count());
    return all;
  }

  private ObjectNode describe(Database database, DocumentCounter counter) {
    ObjectNode one = Json.node("key", ApiBridge.keyOf(database.id()));
    database.name().ifPresent(name -> one.put("databaseName", name));
    if (database.isPrivate()) {
      one.setAll(MembersApi.membership(replica, database));
      one.set("memberNames", memberNamesByPeer(database));
    }
    one.set("syncState", SyncStateApi.toJson(database.syncState()));
    database.syncedCollections().forEach(one.putArray("syncedCollections")::add);
    ArrayNode collections = one.putArray("collections");
    for (String name : database.localCollections()) {
      try {
        String state = database.collectionState(name).name().toLowerCase(Locale.ROOT);
        collections.add(
            Json.node("name", name, "state", state, "documents", counter.count(database, name)));
      } catch (UnknownCollectionException _) {
        // The collection was erased or evicted after the names were listed.
      }
    }
    return one;
  }

  /** Searches the names and keys of all databases, and loads only the databases that are sent. */
  private void databases(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    String text = AdminApi.requiredString(in, "sought").toLowerCase(Locale.ROOT);
    List<Map.Entry<String, Database>> found = new ArrayList<>();
    for (Database database : node.pleach().databases()) {
      String name = RequestDatabases.track(database).name().orElse("").toLowerCase(Locale.ROOT);
      if (name.contains(text) || ApiBridge.keyOf(database.id()).startsWith(text)) {
        found.add(Map.entry(name, database));
      }
    }
    DocumentCounter counter = new DocumentCounter(COUNT_TIME_LIMIT);
    Comparator<String> prefixFirst = Comparator.comparing(name -> !name.startsWith(text));
    List<ObjectNode> first =
        found.stream()
            .sorted(Map.Entry.comparingByKey(prefixFirst.thenComparing(Comparator.naturalOrder())))
            .limit(FOUND_DATABASES_MAX)
            .map(entry -> describe(entry.getValue(), counter))
            .toList();
    out.send(Json.node("total", found.size(), "databases", first));
  }

  /**
   * Sends the devices of a database. Like the status, the response omits member ids and removed
   * devices.
   */
  private void devices(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    List<ObjectNode> devices =
        SyncStateApi.devices(database(in)).stream()
            .filter(device -> !device.path("removed").asBoolean())
            .map(device -> device.remove(List.of("memberId", "removed")))
            .toList();
    out.send(Json.node("devices", devices));
  }

  /** Sends the members of a database, without their ids and without removed members. */
  private void members(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Database database = database(in);
    List<Member> all = database.isPrivate() ? database.members().list() : List.of();
    List<ObjectNode> members =
        all.stream()
            .filter(member -> member.role().isPresent())
            .map(PageApi::describeMember)
            .toList();
    out.send(Json.node("members", members));
  }

  private static ObjectNode describeMember(Member member) {
    return Json.node(
        "name", member.name(),
        "role", member.role().map(MemberText::name),
        "collections", member.collections(),
        "devices", member.devices().stream().filter(device -> !device.isOut()).count(),
        "invited", member.isInvited(),
        "expires", member.expires().map(Instant::toString),
        "self", member.isSelf());
  }

  private static ObjectNode memberNamesByPeer(Database database) {
    ObjectNode names = Json.node();
    for (Member member : database.members().list()) {
      member.devices().stream()
          .filter(device -> !device.isOut() && !member.name().isEmpty())
          .forEach(device -> names.put(device.peer().toString(), member.name()));
    }
    return names;
  }

  /**
   * Sends the link of a public database, or creates an invite to a private database. {@link
   * AdminServer} requires the same token as for {@code database/invite}.
   */
  private void invite(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Database database = database(in);
    if (!database.isPrivate() && in.has("role")) {
      throw new Failures.BadInputException(
          "the link of a public database always allows reading and writing: omit 'role'");
    }
    Invite invite =
        database.isPrivate()
            ? database.members().invite(MembersApi.inviteTerms(in))
            : database.invite();
    out.send(MembersApi.toJson(node, node.withSignals(invite), List.of()));
  }

  private Database database(JsonNode in) {
    String key = AdminApi.requiredString(in, "database");
    List<Database> all = node.pleach().databases();
    all.forEach(RequestDatabases::track);
    return all.stream()
        .filter(database -> ApiBridge.keyOf(database.id()).equals(key))
        .findFirst()
        .orElseThrow(() -> new Failures.BadInputException("the node has left this database"));
  }

  private Collection collection(JsonNode in) {
    Database database = database(in);
    String name = AdminApi.requiredString(in, "collection");
    if (node.isReadOnly() && database.collectionState(name) == CollectionState.ELSEWHERE) {
      throw new Failures.BadInputException(
          "this device does not store the collection '"
              + name
              + "', and a read-only inspector starts no download");
    }
    return database.collection(name);
  }

  static List<Conflict> conflicts(Collection collection, Value id) {
    try (Stream<Conflict> found = collection.conflicts(Filter.eq(Document.ID, id))) {
      return found.toList();
    } catch (CorruptDataException _) {
      return List.of(); // the overview reports the document, and the other rows must still appear
    }
  }

  private static ObjectNode describeConflict(Conflict conflict) {
    List<String> values =
        conflict.values().stream().map(DatabaseApi::json).map(ValueFormatter::format).toList();
    return Json.node("path", conflict.path(), "values", values);
  }

  private void image(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Document document = collection(in).findById(id(in)).orElse(Document.EMPTY);
    String key = AdminApi.requiredString(in, "image");
    AttachmentPreviews.sendImage(node.pleach().attachments(), document, key, out);
  }

  /**
   * Parses the document id of a request. Ids and documents are transferred as JSON inside a string,
   * because JavaScript would round their numbers.
   */
  private static Value id(JsonNode in) {
    ObjectNode holder = Json.node();
    holder.set("id", Json.parse("the id", AdminApi.requiredString(in, "id")));
    return DatabaseApi.id(holder);
  }

  private static Optional<String> prettyJson(Optional<Document> document) {
    return document.map(DatabaseApi::json).map(JsonNode::toPrettyString);
  }

  /**
   * Sends the newest commit groups of a document, oldest first. Omits the groups if the heads have
   * not changed since the page's last request.
   */
  private void history(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Value id = id(in);
    Collection collection = collection(in);
    List<Cid> heads = collection.heads(id);
    // A purge and the end of a wait change the document, but not its heads.
    int purged = AdminApi.await(replica.purgers(collection.documentId(id))).size();
    String wait =
        AdminApi.await(replica.missingData(collection.documentId(id)))
            .map(Object::toString)
            .orElse("");
    String state = Digest.sha256((heads + wait + purged).getBytes(UTF_8)).hex();
    ObjectNode answer = Json.node("state", state);
    if (!in.path("state").asText().equals(state)) {
      List<Revision> revisions = collection.history(id);
      List<CommitGroup> groups = CommitGroup.group(revisions, blocks(collection.documentId(id)));
      int older = Math.max(0, groups.size() - GROUPS_MAX);
      answer.put("older", older);
      ArrayNode commits = answer.putArray("commits");
      groups.subList(older, groups.size()).forEach(group -> commits.add(toJson(group)));
      answer.put("branches", heads.size());
      Optional<Document> document = collection.findById(id);
      answer.put("document", prettyJson(document).orElse(""));
      answer.set(
          "attachments",
          AttachmentPreviews.describe(document.orElse(Document.EMPTY).toValue(), ATTACHMENTS_MAX));
      ArrayNode conflicts = answer.putArray("conflicts");
      conflicts(collection, id).forEach(conflict -> conflicts.add(describeConflict(conflict)));
    }
    out.send(answer);
  }

  private Map<Cid, Block> blocks(DocumentId document) {
    Map<Cid, Block> blocks = new HashMap<>();
    AdminApi.await(replica.history(document)).forEach(block -> blocks.put(block.cid(), block));
    return blocks;
  }

  /** Returns the JSON of a group. The last commit identifies the group. */
  private ObjectNode toJson(CommitGroup group) {
    Revision revision = group.last();
    AuthorId author = revision.author();
    ObjectNode result =
        Json.node(
            "commit", revision.commit().toString(),
            "author", author.hex(),
            "isOurs", author.equals(replica.authorId()),
            "member", revision.member(),
            "firstSeq", group.first().seq(),
            "seq", revision.seq(),
            "parents", DatabaseApi.toStrings(group.first().parents()),
            "changes", group.changes());
    revision.time().ifPresent(time -> result.put("time", time.toString()));
    return result;
  }

  /** Sends the document as it was at a commit. */
  private void at(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Cid commit = Cid.parse(AdminApi.requiredString(in, "commit"));
    Optional<Document> revision = collection(in).at(id(in), List.of(commit));
    out.send(Json.node("document", prettyJson(revision).orElse("")));
  }
}
