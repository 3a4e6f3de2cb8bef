package dev.pleach.browser.engine;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.InvalidQueryException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Finds the documents that the arguments of a call name by {@code _id}. */
final class CallTargets {
  private final Function<Arguments, Collection> collections;

  CallTargets(Function<Arguments, Collection> collections) {
    this.collections = collections;
  }

  /** Returns the original names of the documents that must be leased before a call runs. */
  List<DocumentName> toLease(String call, Arguments in) {
    return switch (call) {
      case "insert",
          "update",
          "replace",
          "delete",
          "findOneAndUpdate",
          "findOneAndReplace",
          "findOneAndDelete",
          "bulkWrite",
          "restore",
          "erase",
          "purgeHistory",
          "mergeText",
          "editText",
          "editTextAt",
          "observeText",
          "watchText" ->
          names(in);
      case "commitTransaction" ->
          in.documents("writes").stream()
              .flatMap(write -> names(new Arguments(write)).stream())
              .toList();
      default -> List.of();
    };
  }

  private List<DocumentName> names(Arguments in) {
    Collection collection = collections.apply(in);
    if (!ApiBridge.needsLeases(collection)) {
      return List.of();
    }
    List<Value> ids = new ArrayList<>();
    addIds(in, ids);
    return ApiBridge.namesToLease(collection, ids);
  }

  private static void addIds(Arguments in, List<Value> ids) {
    for (String field : in.fields().fields().keySet()) {
      try {
        switch (field) {
          case "id" -> ids.add(in.value(field));
          case "filter" -> ids.addAll(ApiBridge.namedIds(in.filter()));
          case "document", "replacement" -> in.document(field).id().ifPresent(ids::add);
          case "documents" -> in.documents(field).forEach(one -> one.id().ifPresent(ids::add));
          case "operations" -> in.documents(field).forEach(one -> addIds(new Arguments(one), ids));
          case "insertOne", "updateOne", "updateMany", "replaceOne", "deleteOne", "deleteMany" ->
              addIds(new Arguments(in.document(field)), ids);
          default -> {}
        }
      } catch (InvalidQueryException _) {
        // The write reports its invalid filter, and the other writes of a bulk call may still run.
      }
    }
  }
}
