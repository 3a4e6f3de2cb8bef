package dev.pleach.inspector.internal.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.pleach.crdt.EditException;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.docdb.QueryTimeoutException;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.UnknownDatabaseException;
import dev.pleach.files.InvalidFileException;
import dev.pleach.port.WrongPasswordException;
import dev.pleach.replica.NotAllowedException;

/** Defines and classifies the failures of requests and commands. */
public final class Failures {
  private Failures() {}

  /** A failure that a node may have reported in an error response. */
  public abstract static class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient JsonNode response;

    RequestException(String message, JsonNode response) {
      super(message);
      this.response = response;
    }

    /** Returns the error response, or a missing node if no node has responded. */
    public JsonNode response() {
      return response;
    }
  }

  /** Signals that the user's input is invalid. The message contains the value and a remedy. */
  public static final class BadInputException extends RequestException {
    private static final long serialVersionUID = 1;

    public BadInputException(String message) {
      this(message, MissingNode.getInstance());
    }

    public BadInputException(String message, JsonNode response) {
      super(message, response);
    }
  }

  /** Signals that the requested operation failed. The message contains the reason. */
  public static final class FailedException extends RequestException {
    private static final long serialVersionUID = 1;

    public FailedException(String message) {
      this(message, MissingNode.getInstance());
    }

    public FailedException(String message, JsonNode response) {
      super(message, response);
    }
  }

  /**
   * Returns true if the failure means that this device lacks the required right in a private
   * database.
   */
  public static boolean isPermissionDenied(Throwable cause) {
    return cause instanceof NotAllowedException || cause instanceof NotAMemberException;
  }

  /** Returns true if the failure was caused by the user's input or by a missing right. */
  public static boolean isUserError(Throwable cause) {
    return isPermissionDenied(cause)
        || cause instanceof BadInputException
        || cause instanceof InvalidFileException
        || cause instanceof WrongPasswordException
        || cause instanceof IllegalArgumentException
        || cause instanceof QueryTimeoutException
        || (cause instanceof QueryMemoryException memory && !memory.isRetryable())
        || cause instanceof DuplicateIdException
        || cause instanceof UnknownCollectionException
        || cause instanceof UnknownDatabaseException
        || cause instanceof EditException;
  }
}
