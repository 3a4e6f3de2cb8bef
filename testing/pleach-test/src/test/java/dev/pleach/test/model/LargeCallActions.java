package dev.pleach.test.model;

import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WriteModel;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Replica;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.OtherThread;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Performs calls that take several tasks, and makes other calls while such a call runs. */
final class LargeCallActions {
  /** The number of filler documents, which is enough for several tasks. */
  private static final int FILLERS = 40;

  private static final Filter IS_FILLER = Filter.eq("filler", true);

  private LargeCallActions() {}

  /**
   * Increments a field of all fillers, while one filler is erased or a tracked write is made. Only
   * this device writes the field, so each remaining filler must change by exactly 1.
   */
  static void updateFillers(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    Optional<Collection> found = peer.find(random.pick(DocumentLocation.COLLECTIONS));
    boolean isTransaction = random.chance(0.5);
    boolean erases = random.chance(0.5);
    if (found.isEmpty()) {
      return;
    }
    Collection collection = found.orElseThrow();
    // The tester does not track the fillers, so it starts a new undo manager after this step.
    peer.undo.ifPresent(UndoManager::close);
    peer.undo = Optional.empty();
    peer.clearUndoSteps();
    String field = "n" + Long.toHexString(random.nextLong());
    run.log(
        peer + " updates the fillers of " + collection.name() + (erases ? ", erasing one" : ""));
    if (collection.countDocuments(IS_FILLER) == 0) {
      collection.insertMany(
          IntStream.range(0, FILLERS)
              .mapToObj(number -> Document.of("_id", field + "-" + number, "filler", true))
              .toList());
    }
    List<Object> ids =
        collection.find(IS_FILLER).sort(Sort.ascending("_id")).toList().stream()
            .<Object>map(filler -> filler.id().orElseThrow())
            .toList();
    CompletionStage<?> call = startUpdate(peer, collection, Update.inc(field, 1), isTransaction);
    for (int tasks = random.nextInt(8); tasks > 0; tasks--) {
      run.ask(peer, Replica::scopes);
    }
    try {
      if (erases) {
        collection.eraseById(ids.get(0));
      } else {
        EditActions.update(
            run,
            peer,
            DocumentLocation.draw(random),
            "writes",
            (write, seen) -> Change.set("rank", 1));
      }
    } catch (NotAllowedException e) {
      run.logResult("the other call is refused");
    }
    run.ask(peer, replica -> call);
    for (Object id : ids) {
      Optional<Document> filler = collection.findById(id);
      run.check(
          filler.map(one -> one.int64(field).orElse(0) == 1).orElse(true),
          Invariant.EXACTLY_ONCE,
          () -> field + " is not 1 in " + filler);
    }
    if (!ids.isEmpty()) {
      updateWithoutWaiting(run, peer, collection, ids.get(ids.size() - 1), field);
    }
    if (run.has(Feature.IN_DOUBT_COMMITS)) {
      updateInDoubt(run, peer, collection, ids, field + "b");
    }
  }

  private static CompletionStage<?> startUpdate(
      Peer peer, Collection collection, Update update, boolean isTransaction) {
    return isTransaction
        ? OtherThread.start(
            peer.device,
            () ->
                collection.bulkWriteAsync(
                    List.of(WriteModel.updateMany(IS_FILLER, update)), BulkWriteOptions.atomic()))
        : OtherThread.start(peer.device, () -> collection.updateManyAsync(IS_FILLER, update));
  }

  /** Increments three fillers in a bulk write whose commit is stored, but reports a failure. */
  private static void updateInDoubt(
      Run run, Peer peer, Collection collection, List<Object> ids, String field) {
    peer.hasInDoubtCommit = true;
    NetworkInspector.failAfterNextWrite(peer.device);
    try {
      collection.bulkWrite(
          ids.stream()
              .limit(3)
              .map(id -> WriteModel.updateOne(Filter.eq("_id", id), Update.inc(field, 1)))
              .toList());
    } catch (BulkWriteException e) {
      // The scenario decides whether the cause is justified, as for any other write.
      throw e.failures().values().iterator().next();
    }
    run.check(
        collection.countDocuments(Filter.gt(field, 1)) == 0,
        Invariant.EXACTLY_ONCE,
        () -> "a bulk write has incremented " + field + " twice");
  }

  /** Starts three updates of a filler. Each update matches only after the previous update. */
  private static void updateWithoutWaiting(
      Run run, Peer peer, Collection collection, Object id, String field) {
    Filter byId = Filter.eq("_id", id);
    List<CompletionStage<?>> calls =
        List.of(
            collection.updateOneAsync(byId, Update.set(field, 2), UpdateOptions.defaults()),
            collection.updateOneAsync(
                Filter.and(byId, Filter.eq(field, 2)),
                Update.set(field, 3),
                UpdateOptions.defaults()),
            collection.updateManyAsync(Filter.eq(field, 3), Update.set(field, 4)));
    calls.forEach(call -> run.ask(peer, replica -> call));
    Optional<Document> filler = collection.findById(id);
    run.check(
        filler.map(one -> one.int64(field).orElse(0) == 4).orElse(true),
        Invariant.EXACTLY_ONCE,
        () -> field + " is not 4 after three unawaited updates in " + filler);
  }
}
