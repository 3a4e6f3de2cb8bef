package account;

import dev.pleach.dag.DatabaseId;
import java.util.List;

/**
 * The result of a call of {@link Account} that syncs.
 *
 * @param isHomeSynced whether this device is signed in, and has synced the home database
 * @param pending the databases that this device has not joined, hosted or synced yet
 * @param warnings messages for the user about the removal of a device, or about a refusal by the
 *     host. A removal that is not final always has a warning.
 */
public record Report(boolean isHomeSynced, List<DatabaseId> pending, List<String> warnings) {
  /** Copies the lists. */
  public Report {
    pending = List.copyOf(pending);
    warnings = List.copyOf(warnings);
  }

  /** Returns true if the call has done all its work. Otherwise repeat the call later. */
  public boolean isComplete() {
    return isHomeSynced && pending.isEmpty();
  }
}
