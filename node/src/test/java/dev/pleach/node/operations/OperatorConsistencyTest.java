package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Update;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that every operator and value type behaves identically in memory, in RocksDB, and on a node
 * that is queried from the command line.
 */
@Tag("integration")
@Tag("extended")
class OperatorConsistencyTest {
  private static final List<String> BASES =
      List.of(
          "{}",
          "{'f': 5}",
          "{'f': 'text'}",
          "{'f': [3, 1, 2]}",
          "{'f': [{'k': 1}, {'k': 2, 'x': 'y'}]}",
          "{'f': {'x': 1}}",
          "{'f': null}",
          "{'f': {'$numberDecimal': '12.50'}}",
          "{'f': {'$date': '2026-05-01T08:00:00Z'}}",
          "{'f': {'$uuid': 'c8edabc3-f738-4ca3-b68d-ab92a91478a3'}}",
          "{'f': {'$oid': '5d505646cf6d4fe581014ab2'}}",
          "{'f': {'$binary': {'base64': 'AQL/', 'subType': '00'}}}");

  private static final List<String> UPDATES =
      List.of(
          "{'$set': {'f': 7, 'g.h': [1]}}",
          "{'$set': {'f': {'$date': '2026-05-02T00:00:00+02:00'}}}",
          "{'$unset': {'f': ''}}",
          "{'$inc': {'f': 2}}",
          "{'$mul': {'f': 1.5}}",
          "{'$min': {'f': 4}}",
          "{'$max': {'f': 40}}",
          "{'$rename': {'f': 'g'}}",
          "{'$push': {'f': {'$each': [9, 0], '$sort': 1, '$slice': 4}}}",
          "{'$addToSet': {'f': {'$each': [3, 9]}}}",
          "{'$pop': {'f': -1}}",
          "{'$pull': {'f': {'$gte': 2}}}",
          "{'$pull': {'f': {'k': 1}}}",
          "{'$pullAll': {'f': [3, 1]}}",
          "{'$set': {'f.$[].k': 0}}",
          "{'$editText': {'f': 'another text'}}");

  private static final List<String> FILTERS =
      List.of(
          "{}",
          "{'f': 5}",
          "{'f': null}",
          "{'f': {'$ne': 5}}",
          "{'f': {'$gt': 1, '$lte': 12.5}}",
          "{'f': {'$in': [3, 'text', null]}}",
          "{'f': {'$nin': [3, 'text', null]}}",
          "{'f': {'$exists': 1}}",
          "{'f': {'$type': 'number'}}",
          "{'f': {'$type': 'date'}}",
          "{'f': {'$regex': '^T.X', '$options': 'i'}}",
          "{'f': {'$mod': [2, 1]}}",
          "{'f': {'$size': 3}}",
          "{'f': {'$all': [1, 2]}}",
          "{'f': {'$elemMatch': {'k': {'$gt': 1}}}}",
          "{'f.k': 2}",
          "{'f': {'$not': {'$gt': 3}}}",
          "{'$or': [{'f': 5}, {'f.x': 1}]}",
          "{'$and': [{'f': {'$exists': true}}, {'f': {'$ne': null}}]}",
          "{'$nor': [{'f': 5}, {'f.x': 1}]}",
          "{'f': {'$lt': {'$date': '2027-01-01'}}}",
          "{'f': {'$numberDecimal': '12.5'}}",
          "{'f': {'$uuid': 'c8edabc3-f738-4ca3-b68d-ab92a91478a3'}}");

  @TempDir private Path folder;

  /** Runs operations on a collection, with JSON arguments and JSON results. */
  private interface Caller {
    List<String> insert(String document);

    List<String> update(String filter, String update);

    List<String> find(String filter);
  }

  private static List<String> result(Supplier<List<Document>> call) {
    try {
      return call.get().stream().map(Document::toJson).toList();
    } catch (RuntimeException e) {
      return List.of("refused");
    }
  }

  /** Calls the library directly. */
  private record LibraryCaller(Collection collection) implements Caller {
    @Override
    public List<String> insert(String document) {
      return result(
          () -> {
            collection.insertOne(Document.parse(document));
            return List.of();
          });
    }

    @Override
    public List<String> update(String filter, String update) {
      return result(
          () -> {
            collection.updateMany(
                Filter.parse(Document.parse(filter)), Update.parse(Document.parse(update)));
            return List.of();
          });
    }

    @Override
    public List<String> find(String filter) {
      return result(() -> collection.find(Document.parse(filter)).toList());
    }
  }

  /** Writes to a node through the HTTP API, and reads through the command line. */
  private record NodeCaller(NodeProcess node) implements Caller {
    private List<String> call(String path, String... namesAndJson) {
      ObjectNode arguments = Json.node("collection", "c");
      for (int i = 0; i < namesAndJson.length; i += 2) {
        arguments.set(namesAndJson[i], Json.parse(namesAndJson[i], namesAndJson[i + 1]));
      }
      return result(
          () -> {
            node.client().call(path, arguments);
            return List.of();
          });
    }

    @Override
    public List<String> insert(String document) {
      return call("doc/insert", "document", document);
    }

    @Override
    public List<String> update(String filter, String update) {
      return call("doc/update", "filter", filter, "update", update, "many", "true");
    }

    @Override
    public List<String> find(String filter) {
      CommandRun run = CommandRun.of("client", "--http", node.http(), "doc", "find", "c", filter);
      return run.exitCode() == 0
          ? run.values().stream().map(one -> Document.parse(one.toString()).toJson()).toList()
          : List.of("refused");
    }
  }

  private static List<List<String>> results(Caller caller) {
    List<List<String>> results = new ArrayList<>();
    for (int base = 0; base < BASES.size(); base++) {
      for (int update = 0; update < UPDATES.size(); update++) {
        String id = "'_id': '%02d-%02d'".formatted(base, update);
        String fields = BASES.get(base).substring(1);
        String document = "{" + id + (fields.equals("}") ? "" : ", ") + fields;
        results.add(caller.insert(json(document)));
        results.add(caller.update(json("{" + id + "}"), json(UPDATES.get(update))));
      }
    }
    FILTERS.forEach(filter -> results.add(caller.find(json(filter))));
    return results;
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static List<List<String>> results(Store store) {
    try (store;
        Pleach pleach = Pleach.open(PleachOptions.builder(store, InMemKeyStore.create()).build())) {
      return results(new LibraryCaller(ApiBridge.createDatabase(pleach).createCollection("c")));
    }
  }

  @Tag("long")
  @Test
  void everyOperatorAndType_isTheSame_inMemory_inRocksDb_andAtANode() {
    List<List<String>> inMemory = results(InMemStore.create());
    assertThat(inMemory.get(inMemory.size() - FILTERS.size()))
        .hasSize(BASES.size() * UPDATES.size());
    assertThat(results(RocksStores.open(RocksStoreOptions.of(folder.resolve("store")))))
        .isEqualTo(inMemory);
    try (NodeProcess node =
        NodeProcess.start(
            folder.resolve("data"), folder.resolve("node.log"), List.of("--no-p2p"))) {
      CommandRun.of("client", "--http", node.http(), "database", "create", "--public");
      CommandRun.of("client", "--http", node.http(), "collection", "create", "c");
      assertThat(results(new NodeCaller(node))).isEqualTo(inMemory);
    }
  }
}
