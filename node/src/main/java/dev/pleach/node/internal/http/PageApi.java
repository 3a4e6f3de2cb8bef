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
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Revision;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.runtime.RequestDatabases;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import dev.pleach.replica.Replica;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Implements the read-only HTTP endpoints for the node's own web page. The responses contain
 * nothing that would allow joining a database: databases are identified by a hash of their id, and
 * topics are omitted.
 */
final class PageApi {
  /** The maximum number of documents in one page of results. */
  private static final int DOCUMENTS_MAX = 100;

  /**
   * The maximum number of commits that are returned for a document. The newest commits are
   * returned.
   */
  private static final int COMMITS_MAX = 200;

  private static final int PREVIEW_CHARS_MAX = 300;
  private static final int KEY_CHARS = 16;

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
        AdminServer.PAGE + "status", (in, out) -> out.send(status()),
        AdminServer.PAGE + "documents", this::documents,
        AdminServer.PAGE + "history", this::history,
        AdminServer.PAGE + "at", this::at);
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
    ArrayNode databases = all.putArray("databases");
    for (Database database : RequestDatabases.loaded(node.pleach())) {
      ObjectNode one = databases.addObject().put("key", key(database));
      database.name().ifPresent(name -> one.put("databaseName", name));
      if (database.isPrivate()) {
        one.setAll(MembersApi.membership(replica, database));
      }
      ArrayNode collections = one.putArray("collections");
      for (String name : database.localCollections()) {
        long documents = AdminApi.await(replica.documentCount(database.scope(name).scopeId()));
        collections.add(Json.node("name", name, "documents", documents));
      }
    }
    return all;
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
    String rest = document.without(Document.ID).toJson();
    return Json.node(
        "id", DatabaseApi.json(document).path(Document.ID).toString(), "text", truncate(rest));
  }

  /** Truncates a string by code points, so that no surrogate pair is split. */
  private static String truncate(String text) {
    return text.codePointCount(0, text.length()) > PREVIEW_CHARS_MAX
        ? text.substring(0, text.offsetByCodePoints(0, PREVIEW_CHARS_MAX)) + "…"
        : text;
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
   * Sends the newest commits of a document, oldest first. Omits the commits if the heads have not
   * changed since the page's last request.
   */
  private void history(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Value id = id(in);
    Collection collection = collection(in);
    List<Cid> heads = collection.heads(id);
    String state = Digest.sha256(heads.toString().getBytes(UTF_8)).hex();
    ObjectNode answer = Json.node("state", state);
    if (!in.path("state").asText().equals(state)) {
      List<Revision> revisions = collection.history(id);
      int older = Math.max(0, revisions.size() - COMMITS_MAX);
      answer.put("older", older);
      ArrayNode commits = answer.putArray("commits");
      Function<Revision, List<String>> changes = changes(database(in), collection.name(), id);
      revisions.subList(older, revisions.size()).forEach(one -> commits.add(commit(one, changes)));
      answer.put("branches", heads.size());
      answer.put("document", prettyJson(collection.findById(id)).orElse(""));
    }
    out.send(answer);
  }

  /** Returns a function that describes the changes of a commit of the document. */
  private Function<Revision, List<String>> changes(Database database, String collection, Value id) {
    DocumentId document = database.collection(collection).documentId(id);
    Map<Cid, Block> blocks = new HashMap<>();
    AdminApi.await(replica.history(document)).forEach(block -> blocks.put(block.cid(), block));
    return revision ->
        Optional.ofNullable(blocks.get(revision.commit()))
            .map(CommitFormatter::of)
            .orElse(List.of());
  }

  private ObjectNode commit(Revision revision, Function<Revision, List<String>> changes) {
    AuthorId author = revision.author();
    ObjectNode result =
        Json.node(
            "commit", revision.commit().toString(),
            "author", author.hex(),
            "isOurs", author.equals(replica.authorId()),
            "seq", revision.seq(),
            "parents", DatabaseApi.toStrings(revision.parents()),
            "changes", changes.apply(revision));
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
