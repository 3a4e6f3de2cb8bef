package expenses;

import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.TransportException;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import java.lang.System.Logger;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Describes failures in the club's words. Pleach's messages are for programmers and may change, so
 * this class decides by types and constants.
 */
final class Messages {
  static final String REMOVED =
      "This device has been removed from the club. Ask the treasurer for a new invite.";

  private static final String DISK =
      "This device cannot store the book. Free some disk space, and start the program again.";
  private static final String REVOKED =
      "Some of your changes have no effect, because your rights have changed. Ask the treasurer.";
  private static final Logger LOG = System.getLogger(Messages.class.getName());

  private Messages() {}

  /** Describes an exception, and logs the details of an exception that is no plain refusal. */
  static String describe(Throwable failure) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return describe(failure.getCause());
    } else if (failure instanceof RefusalException) {
      return failure.getMessage();
    } else if (failure instanceof NotAMemberException) {
      return "This device is not a member of the club. Ask the treasurer for an invite.";
    } else if (failure instanceof StoreInUseException) {
      return "The expense book is already running. Use its window, or close that window first.";
    }
    LOG.log(Logger.Level.WARNING, "An action has failed.", failure);
    if (failure instanceof InvalidDocumentException) {
      return "The book does not accept these values. Check the text and the amount,"
          + " or ask the treasurer for the club's limits.";
    } else if (failure instanceof TransportException || failure instanceof NotHostedException) {
      return "The host is not available. If its port is in use, start with -Dport=4711.";
    } else if (failure instanceof StoreException) {
      return DISK;
    }
    return "The action has failed. Try again, or send the program's output to the treasurer.";
  }

  /** Describes a background failure, or returns empty if the status line covers the failure. */
  static Optional<String> describe(Problem problem) {
    return switch (problem.kind()) {
      case DIAL_FAILED, INCOMPATIBLE_PEER -> Optional.empty();
      case STORE_FAILED -> Optional.of(DISK);
      case WRITES_UNCOUNTED -> Optional.of(REVOKED);
      case MEMBER_WRITES_REVOKED ->
          Optional.of(
              "Some changes of a member have no effect, because the member has lost the right to"
                  + " make changes. Ask the member what is missing.");
      default -> {
        LOG.log(Logger.Level.WARNING, problem.message());
        yield Optional.of(
            "Some changes could not be synced. If this message returns, send the program's output"
                + " to the treasurer.");
      }
    };
  }

  /** Describes why the book does not sync. */
  static String describe(SyncReason reason) {
    return switch (reason) {
      case REMOVED -> REMOVED;
      case INVITE_EXPIRED -> "The invite has expired. Ask the treasurer for a new invite.";
      case INVITE_USED -> "The invite was used or cancelled. Ask the treasurer for a new invite.";
      case NOT_A_MEMBER ->
          "The club has not accepted this device yet. Stay online, or ask the treasurer for a new invite.";
      case WRITES_REVOKED -> REVOKED;
      case OFFLINE -> "This device is offline. Clear the box \"Offline\" to sync.";
      case NO_ROUTE, RELAY_NEEDED -> "The club's host is not reachable. Check the network.";
      case QUOTA -> "The club's host is full. Ask the treasurer for more space.";
      case STORE_FAILED -> DISK;
      case OLDER_PEER -> "The club's host runs an older version. Ask the treasurer to update it.";
      case NEWER_PEER -> "This program is out of date. Install the new version to sync.";
      default -> "Some changes cannot be synced yet. Stay online, or ask the treasurer.";
    };
  }
}
