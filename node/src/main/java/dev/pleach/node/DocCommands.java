package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code client doc} commands, which read and write documents. */
@Command(
    name = "doc",
    description = "Reads and writes documents.",
    subcommands = {
      ErasingCommand.Erase.class,
      ErasingCommand.ForgetHistory.class,
      DocAttachCommand.class,
      DocSaveCommand.class,
      DocEraseAttachmentCommand.class,
      DocImportCommand.class,
      DocExportCommand.class
    })
final class DocCommands extends CommandGroup {
  private static final String COLLECTION = "collection";
  private static final String FILTER = "filter";
  private static final String PATH_HELP = "A field, such as a.b or list.0.";
  private static final String COLLATION_HELP =
      "Sorts strings by the rules of a language, such as de or sv. Default: sorts by"
          + " code points.";
  private static final String SEARCH_HELP =
      "Finds only documents that contain all these words, ignoring case and accents."
          + " wal* matches any word that starts with wal, and -roof excludes documents that"
          + " contain roof.";
  private static final String UPSERT_HELP =
      "If no document matches, inserts a document with the fields of the filter and"
          + " the given fields.";

  @Command(name = "insert", description = "Inserts a document, or each of an array of documents.")
  void insert(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "JSON", description = GivenJson.HELP) String document) {
    call(
        "doc/insert", COLLECTION, collection, "document", GivenJson.read("the document", document));
  }

  @Command(
      name = "find",
      description = "Prints the documents that match a filter, in the order of their _id.")
  void find(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(
              paramLabel = "FILTER",
              arity = "0..1",
              defaultValue = "{}",
              description = GivenJson.FILTER_HELP)
          String filter,
      @Option(
              names = "--sort",
              paramLabel = "FIELDS",
              description =
                  "Sorts by these fields, such as age or -age,name. A leading - sorts in"
                      + " descending order. JSON is also accepted: {\"age\": -1, \"name\": 1}.")
          @Nullable String sort,
      @Option(names = "--collation", paramLabel = "LANGUAGE", description = COLLATION_HELP)
          @Nullable String language,
      @Option(names = "--search", paramLabel = "WORDS", description = SEARCH_HELP)
          @Nullable String search,
      @Option(
              names = "--skip",
              paramLabel = "COUNT",
              description = "The number of documents to skip.")
          @Nullable Long skip,
      @Option(
              names = "--limit",
              paramLabel = "COUNT",
              description = "The maximum number of documents to print.")
          @Nullable Long limit,
      @Option(
              names = "--fields",
              paramLabel = "FIELDS",
              split = ",",
              description =
                  "Prints only these fields and the _id, such as name,address.city. With a"
                      + " leading -, prints all fields except these: -name,-address.")
          @Nullable List<String> fields,
      @Option(
              names = "--explain",
              description = "Prints the query plan, including the index that the query would use.")
          boolean isExplained) {
    ObjectNode arguments = collated(filtered(collection, filter), language);
    if (search != null) {
      JsonNode words = Json.node("$text", Json.node("$search", search));
      ObjectNode both = Json.node();
      both.putArray("$and").add(arguments.path(FILTER)).add(words);
      arguments.set(FILTER, both);
    }
    if (isExplained) {
      arguments.put("explain", true);
    }
    if (sort != null) {
      arguments.set("sort", sort(sort));
    }
    if (skip != null) {
      arguments.put("skip", skip);
    }
    if (limit != null) {
      arguments.put("limit", limit);
    }
    if (fields != null) {
      arguments.setAll(Json.node("fields", fields));
    }
    ask("doc/find", arguments);
  }

  private static ObjectNode collated(ObjectNode arguments, @Nullable String language) {
    return language == null ? arguments : arguments.set("collation", Json.node("locale", language));
  }

  @Command(
      name = "aggregate",
      description = {
        "Groups, sums and joins documents with MongoDB's pipeline stages: $match $group"
            + " $lookup $unwind $sort $skip $limit $project $count.",
        "For example: '[{\"$group\": {\"_id\": \"$flat\", \"total\": {\"$sum\": \"$cost\"}}}]'"
      })
  void aggregate(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "STAGES", description = "An array of stages. " + GivenJson.HELP)
          String stages,
      @Option(names = "--collation", paramLabel = "LANGUAGE", description = COLLATION_HELP)
          @Nullable String language,
      @Option(names = "--explain", description = "Prints the query plan of the first stages.")
          boolean isExplained) {
    ObjectNode arguments =
        Json.node(COLLECTION, collection, "stages", GivenJson.read("the stages", stages));
    call("doc/aggregate", collated(arguments, language).put("explain", isExplained));
  }

  private static JsonNode sort(String given) {
    if (given.startsWith("{")) {
      return Json.parse("--sort", given);
    }
    ObjectNode sort = Json.node();
    for (String field : given.split(",", -1)) {
      boolean isDown = field.startsWith("-");
      sort.put(isDown ? field.substring(1) : field, isDown ? -1 : 1);
    }
    return sort;
  }

  private static ObjectNode filtered(String collection, String filter) {
    return Json.node(COLLECTION, collection, FILTER, GivenJson.filter(filter));
  }

  @Command(name = "count", description = "Prints how many documents match a filter.")
  void count(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(
              paramLabel = "FILTER",
              arity = "0..1",
              defaultValue = "{}",
              description = GivenJson.FILTER_HELP)
          String filter) {
    ask("doc/count", filtered(collection, filter));
  }

  @Command(
      name = "distinct",
      description =
          "Prints the distinct values of a field. For an array, the values are its elements.")
  void distinct(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "PATH", description = PATH_HELP) String path,
      @Parameters(
              paramLabel = "FILTER",
              arity = "0..1",
              defaultValue = "{}",
              description = GivenJson.FILTER_HELP)
          String filter) {
    ask("doc/distinct", filtered(collection, filter).put("path", path));
  }

  @Command(
      name = "update",
      description = {
        "Updates the documents that match a filter.",
        "Pass the filter and the update as two arguments, or as one object {\"filter\":"
            + " ..., \"update\": ...}."
      })
  void update(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "JSON", arity = "1..2", description = GivenJson.HELP)
          List<String> jsons,
      @Option(names = "--many", description = "Updates all matching documents, not only the first.")
          boolean many,
      @Option(names = "--upsert", description = UPSERT_HELP) boolean isUpsert) {
    boolean isPair = jsons.size() == 2;
    JsonNode first =
        isPair ? GivenJson.filter(jsons.get(0)) : GivenJson.read("the update", jsons.get(0));
    JsonNode filter = isPair ? first : first.path(FILTER);
    JsonNode update = isPair ? GivenJson.read("the update", jsons.get(1)) : first.path("update");
    if (!filter.isObject() || !update.isObject()) {
      throw new Failures.BadInputException(
          "an update needs a filter and an update, both JSON objects");
    }
    ObjectNode arguments =
        Json.node(COLLECTION, collection, FILTER, filter, "update", update, "many", many);
    ask("doc/update", upserting(arguments, isUpsert));
  }

  private static ObjectNode upserting(ObjectNode arguments, boolean isUpsert) {
    return isUpsert ? arguments.put("upsert", true) : arguments;
  }

  @Command(
      name = "replace",
      description = "Replaces the first matching document and keeps its _id.")
  void replace(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "FILTER", description = GivenJson.FILTER_HELP) String filter,
      @Parameters(paramLabel = "JSON", description = GivenJson.HELP) String document,
      @Option(names = "--upsert", description = UPSERT_HELP) boolean isUpsert) {
    ObjectNode arguments = filtered(collection, filter);
    arguments.set("document", GivenJson.read("the document", document));
    ask("doc/replace", upserting(arguments, isUpsert));
  }

  @Command(
      name = "delete",
      description =
          "Deletes the documents that match a filter. 'doc restore' restores a deleted"
              + " document.")
  void delete(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "FILTER", description = GivenJson.FILTER_HELP) String filter,
      @Option(names = "--many", description = "Deletes all matching documents, not only the first.")
          boolean many) {
    ask("doc/delete", filtered(collection, filter).put("many", many));
  }

  @Command(
      name = "restore",
      description =
          "Restores a deleted document from its history, in its last state before the deletion.")
  void restore(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "ID", description = GivenJson.ID_HELP) String id) {
    ask("doc/restore", named(collection, id));
  }

  private static ObjectNode named(String collection, String id) {
    return Json.node(COLLECTION, collection, "id", GivenJson.id(id));
  }

  @Command(
      name = "history",
      description = {
        "Prints the commits of a document, oldest first.",
        "With PATH, prints only the commits that changed that field, each with the"
            + " value of the field."
      })
  void history(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "ID", description = GivenJson.ID_HELP) String id,
      @Parameters(paramLabel = "PATH", arity = "0..1", description = PATH_HELP)
          @Nullable String path) {
    ObjectNode arguments = named(collection, id);
    ask("doc/history", path == null ? arguments : arguments.put("path", path));
  }

  @Command(name = "diff", description = "Prints the fields that differ between two revisions.")
  void diff(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "ID", description = GivenJson.ID_HELP) String id,
      @Parameters(
              paramLabel = "FROM",
              description = "A commit from 'doc history', or several commits separated by commas.")
          String from,
      @Parameters(
              paramLabel = "TO",
              arity = "0..1",
              description = "One or more commits, as for FROM. Default: the current revision.")
          @Nullable String to) {
    ObjectNode arguments =
        named(collection, id).setAll(Json.node("from", List.of(from.split(",", -1))));
    call(
        "doc/diff",
        to == null ? arguments : arguments.setAll(Json.node("to", List.of(to.split(",", -1)))));
  }

  @Command(
      name = "conflicts",
      description = {
        "Prints the conflicts of a collection or a document. A conflict is a field to"
            + " which different values were written concurrently. All values are printed, the"
            + " winning value first.",
        "With PATH, prints only the values of that field. A field without a conflict"
            + " has one value."
      })
  void conflicts(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "ID", arity = "0..1", description = GivenJson.ID_HELP)
          @Nullable String id,
      @Parameters(paramLabel = "PATH", arity = "0..1", description = PATH_HELP)
          @Nullable String path) {
    ObjectNode arguments = id == null ? Json.node(COLLECTION, collection) : named(collection, id);
    ask("doc/conflicts", path == null ? arguments : arguments.put("path", path));
  }

  @Command(
      name = "spans",
      description = "Prints a text as spans that have the same marks, such as bold and links.")
  void spans(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "ID", description = GivenJson.ID_HELP) String id,
      @Parameters(paramLabel = "PATH", description = PATH_HELP) String path) {
    ask("doc/spans", named(collection, id).put("path", path));
  }

  @Command(name = "at", description = "Prints a document as it was after these commits.")
  void at(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "ID", description = GivenJson.ID_HELP) String id,
      @Parameters(paramLabel = "CID", arity = "1..*", description = "Commits from 'doc history'.")
          List<String> heads) {
    call("doc/at", named(collection, id).setAll(Json.node("heads", heads)));
  }

  /**
   * Sends a request and prints the response. If nothing matches, prints a hint when a document has
   * the same _id with another type.
   */
  private void ask(String path, ObjectNode arguments) {
    boolean[] isFound = {false};
    client().stream(
        path,
        arguments,
        value -> {
          isFound[0] |= isHit(value);
          Json.print(value);
        });
    if (!isFound[0]) {
      Optional.ofNullable(arguments.get("id"))
          .or(() -> GivenJson.idIn(arguments.path(FILTER)))
          .ifPresent(
              id -> MissingDocument.noteTwin(client(), arguments.path(COLLECTION).asText(), id));
    }
  }

  /** Returns false if a response value only reports that nothing matched. */
  private static boolean isHit(JsonNode value) {
    return value.has("upsertedId")
        || List.of("matchedCount", "deletedCount", "count").stream()
            .filter(value::has)
            .allMatch(count -> value.path(count).asLong() > 0);
  }
}
