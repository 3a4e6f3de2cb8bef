package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The settings that the operator of a host has made for one user. See {@link Hosting}.
 *
 * @param bytesMax the user's quota in bytes, or empty if {@link HostTerms#bytesMax} applies
 * @param databasesMax the user's maximum number of databases, or empty if {@link
 *     HostTerms#databasesMax} applies
 * @param isBlocked whether the host refuses the user's token, and does not sync the user's
 *     databases
 */
public record UserSettings(OptionalLong bytesMax, OptionalInt databasesMax, boolean isBlocked) {
  /** The settings of a user for whom the operator has made none. */
  public static final UserSettings DEFAULT =
      new UserSettings(OptionalLong.empty(), OptionalInt.empty(), false);

  /** Checks that the limits are positive. */
  public UserSettings {
    if (bytesMax.orElse(1) < 1) {
      throw new IllegalArgumentException(
          "the quota of a user must be 1 byte or more, got " + bytesMax.getAsLong());
    }
    if (databasesMax.orElse(1) < 1) {
      throw new IllegalArgumentException(
          "a user must be allowed 1 database or more, got " + databasesMax.getAsInt());
    }
  }

  /** Returns a copy with the given quota in bytes. */
  @CheckReturnValue
  public UserSettings withBytesMax(long bytes) {
    return new UserSettings(OptionalLong.of(bytes), databasesMax, isBlocked);
  }

  /** Returns a copy with the given maximum number of databases. */
  @CheckReturnValue
  public UserSettings withDatabasesMax(int databases) {
    return new UserSettings(bytesMax, OptionalInt.of(databases), isBlocked);
  }

  /** Returns a copy to which both limits of the {@link HostTerms} apply. */
  @CheckReturnValue
  public UserSettings withDefaultLimits() {
    return DEFAULT.withBlocked(isBlocked);
  }

  /** Returns a copy that blocks or unblocks the user. */
  @CheckReturnValue
  public UserSettings withBlocked(boolean blocked) {
    return new UserSettings(bytesMax, databasesMax, blocked);
  }
}
