package dev.pleach.browser.engine;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Handles transactions. A JavaScript function cannot run inside an engine call, so a page first
 * reads, and then sends its reads and writes together. The commit repeats the reads, and writes
 * only if their results are unchanged. The engine keeps no state between these calls.
 */
final class TransactionCalls {
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;

  TransactionCalls(DatabaseCalls databases, ObservationRegistry observations) {
    this.databases = databases;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of("readForTransaction", this::read, "commitTransaction", this::commit);
  }

  private Value read(Arguments in) {
    Value result = run(new QueryCalls(databases::collection, observations).handlers(), in);
    return Value.of(List.of(result, digest(result)));
  }

  /** Returns false if a read has another result by now. */
  private Value commit(Arguments in) {
    List<Arguments> reads = in.documents("reads").stream().map(Arguments::new).toList();
    List<Arguments> writes = in.documents("writes").stream().map(Arguments::new).toList();
    writes.forEach(databases::collection); // A transaction cannot create a collection.
    boolean[] isCurrent = {false};
    databases
        .database(in)
        .runInTransaction(
            transaction -> {
              Function<Arguments, Collection> collections =
                  call -> transaction.collection(call.string("collection"));
              Map<String, CallHandler> queries =
                  new QueryCalls(collections, observations).handlers();
              isCurrent[0] =
                  reads.stream()
                      .allMatch(read -> digest(run(queries, read)).equals(read.value("digest")));
              if (isCurrent[0]) {
                Map<String, CallHandler> changes = new DocumentCalls(collections).handlers();
                writes.forEach(write -> run(changes, write));
              }
            });
    return Value.of(isCurrent[0]);
  }

  private static Value run(Map<String, CallHandler> handlers, Arguments in) {
    CallHandler handler = handlers.get(in.string("operation"));
    if (handler == null) {
      throw new IllegalArgumentException("a transaction cannot contain " + in.string("operation"));
    }
    return handler.handle(in);
  }

  private static Value digest(Value result) {
    return Value.of(Digest.sha256(Json.write(result).getBytes(StandardCharsets.UTF_8)).hex());
  }
}
