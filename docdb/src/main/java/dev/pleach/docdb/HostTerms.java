package dev.pleach.docdb;

import dev.pleach.port.PeerId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * The authentication function and the per-user quotas of a node that {@linkplain Pleach#hostFor
 * hosts databases}.
 *
 * @param users authenticates a request. The function receives the verified peer id and the token
 *     that the peer presented. The returned stage completes with the user name, of up to 255 bytes,
 *     or with empty to refuse the request. The function is called on one worker thread for all
 *     requests, so it should complete a slow stage later. A stage that takes more than 20 seconds
 *     is ignored
 * @param bytesMax the maximum total size in bytes of the edits and attachments in one user's
 *     databases
 * @param databasesMax the maximum number of databases per user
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
