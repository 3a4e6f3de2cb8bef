package dev.pleach.docdb;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.port.Entropy;
import dev.pleach.port.Transport;
import dev.pleach.port.WallClock;
import dev.pleach.replica.ChunkSets;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The replica of a {@link Pleach} and its threads, as all its parts use them.
 *
 * @param replica the replica below
 * @param lane where it runs
 * @param events where listeners of the application are called
 * @param entropy makes ids of documents and databases
 * @param transports how peers are reached
 * @param clock says when invites end
 * @param rule which writes count in closed databases
 * @param keeper fetches all attachments, if that is wanted
 * @param sets the chunks of attachments
 * @param undoManagers are told what is written
 * @param names what databases are called here
 * @param transactions runs them
 * @param holdings what the database has open that these parts are of
 */
record PleachParts(
    Replica replica,
    EngineLane lane,
    Executor events,
    Entropy entropy,
    List<Transport> transports,
    WallClock clock,
    Optional<WriteRule> rule,
    Optional<AttachmentKeeper> keeper,
    ChunkSets sets,
    UndoManagers undoManagers,
    DatabaseNames names,
    Transactions transactions,
    Holdings holdings) {
  /** Returns the parts of one database. */
  PleachParts with(Holdings own) {
    return new PleachParts(
        replica,
        lane,
        events,
        entropy,
        transports,
        clock,
        rule,
        keeper,
        sets,
        undoManagers,
        names,
        transactions,
        own);
  }

  /** Returns a document's merged state; on the lane at once, else it waits for it. */
  Optional<DocumentSnapshot> read(DocumentId document) {
    return lane.isCurrent()
        ? replica.readOnLane(document)
        : lane.await(() -> replica.read(document));
  }
}
