package dev.pleach.docdb;

import dev.pleach.port.PeerId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * For whom a node takes in databases, and how much of each ({@link Pleach#hostFor}).
 *
 * @param users given the proven peer and the token that it shows, completes with the name of the
 *     user, of up to 255 bytes, or with nothing to refuse. Called on the engine's thread: it is to
 *     return at once and answer later
 * @param bytesMax what the edits and attachments of one user's databases may take
 * @param databasesMax how many databases one user may have
 */
public record HostTerms(
    BiFunction<PeerId, String, CompletionStage<Optional<String>>> users,
    long bytesMax,
    int databasesMax) {
  /** Checks that the limits are positive. */
  public HostTerms {
    if (bytesMax < 1 || databasesMax < 1) {
      throw new IllegalArgumentException(
          "the limits of a user must be positive, got "
              + bytesMax
              + " bytes and "
              + databasesMax
              + " databases");
    }
  }
}
