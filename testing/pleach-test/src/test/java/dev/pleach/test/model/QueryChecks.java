package dev.pleach.test.model;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Misfit;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes indexes and schemas, and compares all derived results with a full scan. */
final class QueryChecks {
  private static final List<Index> INDEXES =
      List.of(Index.ascending("rank"), Index.ascending("log"), Index.ascending("rank").then("sum"));

  private static final List<Filter> FILTERS =
      List.of(
          Filter.gte("rank", 3),
          Filter.eq("rank", 0),
          Filter.gt("log", "<write 2"),
          Filter.all(),
          Filter.ne("rank", 0),
          Filter.or(Filter.eq("rank", 1), Filter.regex("log", "^<write 1")));

  private QueryChecks() {}

  static void changeIndex(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = DocumentLocation.draw(random).collection();
    Index index = random.pick(INDEXES);
    boolean creates = random.chance(0.8);
    peer.find(name)
        .ifPresent(
            collection -> {
              run.log(
                  peer + (creates ? " creates" : " drops") + " the index " + index + " of " + name);
              if (creates) {
                collection.createIndex(index);
              } else {
                collection.dropIndex(index);
              }
              compareIndexesWithScan(run, peer, collection);
            });
  }

  static void setSchema(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    String name = DocumentLocation.draw(random).collection();
    int maximum = random.between(2, 4);
    Document rank = Document.of("rank", Document.of("maximum", maximum));
    peer.find(name)
        .ifPresent(
            collection -> {
              run.log(peer + " sets a schema of " + name + " with rank <= " + maximum);
              collection.setSchema(Document.of("version", maximum, "properties", rank));
            });
  }

  /** Checks the queries and the status of a device after the network has settled. */
  static void check(Run run, Peer peer) {
    for (String name : peer.database().localCollections()) {
      Collection collection = peer.database().collection(name);
      if (run.has(Feature.INDEXES)) {
        compareIndexesWithScan(run, peer, collection);
      }
      if (run.has(Feature.EXPRESSIONS)) {
        compareReportWithScan(run, peer, collection);
      }
      if (run.has(Feature.SCHEMAS)) {
        compareSchemaViolationsWithScan(run, peer, collection);
      }
    }
    LiveQueries.checkAll(peer);
    if (run.has(Feature.LIVE_QUERIES)) {
      FeedCopy.checkAll(run, peer);
    }
    checkStatus(run, peer);
  }

  private static void compareIndexesWithScan(Run run, Peer peer, Collection collection) {
    List<Document> all = collection.find().sort(Sort.ascending("_id")).toList();
    for (Filter filter : FILTERS) {
      List<Document> found = collection.find(filter).toList();
      List<Document> expected = all.stream().filter(filter::matches).toList();
      run.check(
          found.size() == expected.size()
              && collection.countDocuments(filter) == expected.size()
              && new HashSet<>(found).containsAll(expected),
          Invariant.INDEX_EQUALS_SCAN,
          () ->
              peer
                  + " finds "
                  + found
                  + " and counts "
                  + collection.countDocuments(filter)
                  + " instead of "
                  + expected);
    }
  }

  private static void compareReportWithScan(Run run, Peer peer, Collection collection) {
    Filter isRanked = Filter.gte("rank", 1);
    Expression entries = Expression.list("log").ifNull(List.of()).size();
    long found =
        collection
            .aggregate(Stage.match(isRanked), Stage.groupAll(Accumulator.sum("entries", entries)))
            .first()
            .orElse(Document.EMPTY)
            .int64("entries")
            .orElse(0);
    long expected =
        collection.find().toList().stream()
            .filter(isRanked::matches)
            .mapToLong(document -> document.list("log").orElse(List.of()).size())
            .sum();
    run.check(
        found == expected,
        Invariant.INDEX_EQUALS_SCAN,
        () -> peer + " reports " + found + " log entries instead of " + expected);
  }

  private static void compareSchemaViolationsWithScan(Run run, Peer peer, Collection collection) {
    long maximum = collection.schema().int64("properties.rank.maximum").orElse(Long.MAX_VALUE);
    Set<Value> found;
    try (Stream<Misfit> violations = collection.schemaViolations()) {
      found = violations.map(Misfit::id).collect(Collectors.toSet());
    }
    Set<Value> expected =
        collection.find().toList().stream()
            .filter(document -> document.int64("rank").orElse(0) > maximum)
            .map(document -> document.id().orElseThrow())
            .collect(Collectors.toSet());
    run.check(
        found.equals(expected),
        Invariant.INDEX_EQUALS_SCAN,
        () -> peer + " lists the schema violations " + found + " instead of " + expected);
  }

  /**
   * Checks that a device with hidden changes does not report being in sync. The check has an effect
   * only while the device is connected, because only then can the device be in sync.
   */
  static void checkStatus(Run run, Peer peer) {
    if (Checks.hasHiddenChanges(run, peer)) {
      CompletableFuture<Void> inSync =
          peer.device.pleach().replica().awaitInSync().toCompletableFuture();
      run.network.pass(Duration.ZERO);
      run.check(
          !inSync.isDone() || !Checks.hasHiddenChanges(run, peer),
          Invariant.TRUTHFUL_STATUS,
          () -> peer + " reports being in sync, but " + peer.device.waitingFor());
    }
  }
}
