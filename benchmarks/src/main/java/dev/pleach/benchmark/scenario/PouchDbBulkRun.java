package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.peers.PouchDbProcess;
import dev.pleach.benchmark.scenario.BulkResult.Phase;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Runs one round of {@link BulkFigures} in PouchDB, with the ids of {@link PleachBulkRun}. */
record PouchDbBulkRun(PouchDbProcess process) {
  BulkResult run(Path folder, List<Document> documents) {
    int count = documents.size();
    Document costs =
        process.runRound(
            Document.of("folder", folder.toAbsolutePath().toString())
                .with(
                    "documents",
                    Value.of(documents.stream().<Value>map(Document::toValue).toList()))
                .with("batchSize", BulkResult.BATCH_SIZE)
                .with("readIds", toIds(new Random(2).ints(count, 0, count)))
                .with(
                    "updateIds",
                    toIds(new Random(3).ints(BulkResult.singleUpdates(count), 0, count))));
    BulkResult result = new BulkResult();
    for (Phase phase : Phase.values()) {
      costs.int64(phase.name()).ifPresent(nanos -> result.putProcessTime(phase, nanos / 1e3));
    }
    return result;
  }

  private static Value toIds(IntStream numbers) {
    return Value.of(numbers.mapToObj(BulkDocuments::id).<Value>map(Value::of).toList());
  }
}
