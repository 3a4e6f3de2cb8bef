package dev.pleach.node;

import dev.pleach.docdb.HostTerms;
import dev.pleach.node.internal.runtime.HostTokens;
import dev.pleach.node.internal.text.Failures;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code start} by which a node takes in the databases of its users. */
final class HostOptions {
  private static final long ROOM_BYTES = 1_000_000_000;
  private static final int DATABASES = 100;

  @Option(
      names = "--host-for",
      paramLabel = "SECRET",
      defaultValue = "${env:PLEACH_HOST_FOR}",
      description =
          "Takes in the databases of devices that show this secret, or a token that 'pleach"
              + " host-token' has made of it. May be given several times. Other users of the"
              + " machine do not see it if it is set as PLEACH_HOST_FOR.")
  private @Nullable List<String> secrets;

  @Option(
      names = "--host-room",
      paramLabel = "SIZE",
      parameterConsumer = GivenSize.class,
      description =
          "With --host-for: what the databases of each user may take (1GB). Further edits stay on the devices.")
  private @Nullable Long roomBytes;

  @Option(
      names = "--host-databases",
      paramLabel = "COUNT",
      description = "With --host-for: how many databases each user may have (" + DATABASES + ").")
  private @Nullable Integer databases;

  /** Returns the terms, if the node is to host; refuses options that make no sense. */
  Optional<HostTerms> terms() {
    if (secrets == null || secrets.isEmpty()) {
      if (roomBytes != null || databases != null) {
        throw new Failures.BadInputException("--host-room and --host-databases need --host-for");
      }
      return Optional.empty();
    }
    if (databases != null && databases < 1) {
      throw new Failures.BadInputException("--host-databases must be 1 or more, got " + databases);
    }
    HostTokens tokens = new HostTokens(secrets);
    return Optional.of(
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(tokens.user(peer, token)),
            Objects.requireNonNullElse(roomBytes, ROOM_BYTES),
            Objects.requireNonNullElse(databases, DATABASES)));
  }
}
