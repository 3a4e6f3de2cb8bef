package dev.pleach.docdb.internal.diagnosis;

import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.Diagnosis.State;
import dev.pleach.docdb.Diagnosis.Subject;
import dev.pleach.docdb.Diagnosis.Write;
import dev.pleach.docdb.Document;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Direction;
import dev.pleach.replica.OngoingProblem;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.WriteFinding;
import java.time.Instant;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Describes the ongoing problems. A refusal of a document becomes a write of the report. */
final class ProblemEntries {
  /** The inspection of the writes finds the documents of these problems too. */
  private static final Set<Problem.Kind> AMONG_WRITES =
      EnumSet.of(Problem.Kind.TRANSACTION_SPLIT, Problem.Kind.DOCUMENT_DAMAGED);

  private ProblemEntries() {}

  /**
   * Adds the refusals to {@code writes}, and returns the entries of the other problems.
   *
   * @param unsent the documents that the writes list already
   */
  static List<Document> of(
      List<OngoingProblem> problems,
      List<DatabaseSubjects> databases,
      Set<DocumentId> unsent,
      WriteSelection writes,
      Instant now) {
    // One condition has a problem for each affected document.
    Map<Object, Document> entries = new LinkedHashMap<>();
    for (OngoingProblem ongoing : problems) {
      Problem problem = ongoing.problem();
      Optional<DatabaseSubjects> database =
          problem
              .scope()
              .flatMap(
                  scope ->
                      databases.stream().filter(one -> one.scopes().contains(scope)).findFirst());
      Optional<String> device =
          problem
              .peer()
              .flatMap(
                  peer ->
                      Stream.concat(database.stream(), databases.stream())
                          .map(one -> one.deviceName(peer))
                          .filter(Optional::isPresent)
                          .findFirst()
                          .orElse(Optional.empty()));
      boolean isListed =
          problem.direction() == Direction.PUSH
              && problem.document().filter(unsent::contains).isPresent();
      if (database.isPresent() && isRefusal(problem) && !isListed) {
        Reason reason = reasonOf(problem);
        writes.add(
            reason, 1, List.of(() -> toWrite(ongoing, reason, database.orElseThrow(), device)));
      } else if (database.isEmpty() || !AMONG_WRITES.contains(problem.kind())) {
        entries.putIfAbsent(
            List.of(problem.kind(), problem.peer(), problem.scope(), problem.message()),
            new Entry()
                .put("kind", Reason.code(problem.kind()))
                .name("database", database.map(DatabaseSubjects::label))
                .name(
                    "collection",
                    database.flatMap(one -> problem.scope().flatMap(one::collectionName)))
                .name("peer", problem.peer().map(PeerId::toString))
                .name("device", device)
                .time("since", Optional.of(ongoing.since()), now)
                .message("message", problem.message())
                .build());
      }
    }
    return List.copyOf(entries.values());
  }

  static Document otherWriteRule(String database) {
    return new Entry()
        .put("kind", Reason.code(Problem.Kind.WRITE_RULE_DIFFERS))
        .name("database", database)
        .put(
            "message",
            "The write rule of this device is missing, or differs from the rule that an admin has recorded, so this device may show other documents than its peers. Run the same release of the application on all devices.")
        .build();
  }

  private static boolean isRefusal(Problem problem) {
    return problem.document().isPresent()
        && problem.direction() != Direction.BOTH
        && (problem.kind() == Problem.Kind.BLOCKS_REJECTED
            || problem.kind() == Problem.Kind.EXCHANGE_FAILED);
  }

  private static Reason reasonOf(Problem problem) {
    String message = problem.message();
    String sentence = Character.toUpperCase(message.charAt(0)) + message.substring(1) + ".";
    if (problem.kind() == Problem.Kind.BLOCKS_REJECTED) {
      return new Reason(
          State.REFUSED,
          "invalid",
          "The receiver regards a write as invalid. "
              + sentence
              + " Upgrade both devices, and report the fault if the rejection continues.");
    }
    boolean isIncoming = problem.direction() == Direction.PULL;
    return new Reason(State.REFUSED, isIncoming ? "refused_here" : "refused_by_peer", sentence);
  }

  private static Write toWrite(
      OngoingProblem ongoing, Reason reason, DatabaseSubjects database, Optional<String> device) {
    Problem problem = ongoing.problem();
    boolean isIncoming = problem.direction() == Direction.PULL;
    Optional<String> peer = device.or(() -> problem.peer().map(PeerId::toString));
    Write stored =
        database.describe(
            isIncoming ? reason : reason.withDetail("The peer is " + peer.orElse("unknown") + "."),
            Subject.DOCUMENT,
            problem.scope().orElseThrow(),
            problem
                .document()
                .map(id -> new WriteFinding.Item(id, Optional.empty(), Optional.empty())));
    return new Write(
        stored.state(),
        stored.reason(),
        stored.subject(),
        stored.database(),
        stored.collection(),
        stored.id(),
        isIncoming ? peer : Optional.empty(),
        Optional.of(ongoing.since()),
        stored.remedy());
  }
}
