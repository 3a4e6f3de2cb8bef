package dev.pleach.node.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Revision;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.runtime.RequestDatabases;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.MemberFormatter;
import dev.pleach.replica.Replica;
import java.io.IOException;
import java.util.HashMap;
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
  /** The maximum number of documents in one page of results. */
  private static final int DOCUMENTS_MAX = 100;

  /**
   * The maximum number of commit groups that are returned for a document. The newest groups are
   * returned.
   */
  private static final int GROUPS_MAX = 200;

  private static final int PREVIEW_CHARS_MAX = 300;
  private static final int KEY_CHARS = 16;

  /** The status omits WebRTC addresses, because a room name gives access to the room. */
  private static final String ROOM_ADDRESS_PREFIX = "/pleach-room/";

  private final NodeRuntime node;
  private final Replica replica;
  private final Supplier<ObjectNode> status;

  PageApi(NodeRuntime node, Supplier<ObjectNode> status) {
    this.node = node;
    this.replica = node.replica();
    this.status = status;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of(
        AdminServer.PAGE + "status",
        (in, out) -> out.send(status()),
        AdminServer.PAGE + "devices",
        this::devices,
        AdminServer.PAGE + "documents",
        this::documents,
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
    ArrayNode databases = all.putArray("databases");
    for (Database database : RequestDatabases.loaded(node.pleach())) {
      ObjectNode one = databases.addObject().put("key", key(database));
      database.name().ifPresent(name -> one.put("databaseName", name));
      if (database.isPrivate()) {
        one.setAll(MembersApi.membership(replica, database));
        one.set("memberNames", memberNamesByPeer(database));
      }
      one.set("syncState", SyncStateApi.toJson(database.syncState()));
      ArrayNode collections = one.putArray("collections");
      for (String name : database.localCollections()) {
        long documents = AdminApi.await(replica.documentCount(database.scope(name).scopeId()));
        collections.add(Json.node("name", name, "documents", documents));
      }
    }
    return all;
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
    MembersApi.rejectLimitedPublicLink(database, in);
    Invite invite =
        database.isPrivate() ? database.members().invite(inviteTerms(in)) : database.invite();
    out.send(MembersApi.toJson(node, node.withSignals(invite), List.of()));
  }

  private static InviteTerms inviteTerms(JsonNode in) {
    Role role = MemberFormatter.role(AdminApi.requiredString(in, "role"));
    if (role != Role.READ && role != Role.WRITE) {
      throw new Failures.BadInputException(
          "the page cannot grant the role '"
              + role.word()
              + "': use 'pleach client database invite'");
    }
    return MembersApi.inviteTerms(in);
  }

  private static String key(Database database) {
    return Digest.sha256(database.id().bytes()).hex().substring(0, KEY_CHARS);
  }

  private Database database(JsonNode in) {
    String key = AdminApi.requiredString(in, "database");
    return node.pleach().databases().stream()
        .filter(database -> key(database).equals(key))
        .findFirst()
        .map(RequestDatabases::track)
        .orElseThrow(() -> new Failures.BadInputException("the node has left this database"));
  }

  private Collection collection(JsonNode in) {
    return database(in).collection(AdminApi.requiredString(in, "collection"));
  }

  /**
   * Sends one page of the documents whose JSON contains the search string, and the total number of
   * documents. An empty search string matches all documents.
   */
  private void documents(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    String searchString = in.path("sought").asText().toLowerCase(Locale.ROOT);
    Collection collection = collection(in);
    ObjectNode answer = Json.node("total", collection.countDocuments(Filter.all()));
    ArrayNode result = answer.putArray("documents");
    try (Stream<Document> all = collection.find().stream()) {
      all.filter(document -> matches(document, searchString))
          .skip(Math.max(0, in.path("skip").asLong()))
          .limit(DOCUMENTS_MAX + 1L)
          .forEach(document -> result.add(preview(document)));
    }
    answer.put("more", result.size() > DOCUMENTS_MAX);
    if (result.size() > DOCUMENTS_MAX) {
      result.remove(DOCUMENTS_MAX);
    }
    out.send(answer);
  }

  private static boolean matches(Document document, String searchString) {
    return searchString.isEmpty()
        || document.toJson().toLowerCase(Locale.ROOT).contains(searchString);
  }

  private static ObjectNode preview(Document document) {
    JsonNode id = DatabaseApi.json(document).path(Document.ID);
    String fields = ValueFormatter.formatFields(DatabaseApi.json(document.without(Document.ID)));
    return Json.node(
        "id", id.toString(),
        "label", ValueFormatter.format(id),
        "text", ValueFormatter.truncate(fields, PREVIEW_CHARS_MAX));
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
    String state = Digest.sha256(heads.toString().getBytes(UTF_8)).hex();
    ObjectNode answer = Json.node("state", state);
    if (!in.path("state").asText().equals(state)) {
      List<Revision> revisions = collection.history(id);
      List<CommitGroup> groups = CommitGroup.group(revisions, blocks(collection.documentId(id)));
      int older = Math.max(0, groups.size() - GROUPS_MAX);
      answer.put("older", older);
      ArrayNode commits = answer.putArray("commits");
      groups.subList(older, groups.size()).forEach(group -> commits.add(toJson(group)));
      answer.put("branches", heads.size());
      answer.put("document", prettyJson(collection.findById(id)).orElse(""));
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
