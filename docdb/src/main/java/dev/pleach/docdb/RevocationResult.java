package dev.pleach.docdb;

import java.util.List;

/**
 * The result of a sign-out, a removal or a role change. The change is durable, whatever the result
 * says.
 *
 * @param wasSynced whether the sync before the change was complete, or the change needed no sync.
 *     Otherwise the change may hide writes that this device has not received, or, if this device
 *     gives up a right, may reach the other devices only after a later sync.
 * @param isFinal whether the affected devices can neither undo nor evade the change, even in the
 *     hands of a thief. The value is false while collections are unprotected, for an admin's
 *     removal of an own device without a sync, for a sign-out, for leaving and for stepping down,
 *     and true for a call that ends no right.
 * @param warnings messages for the user, each with its remedy. They explain an incomplete sync, a
 *     removal or demotion that is not final, each further device that has lost or regained its
 *     access, and {@linkplain Members#unprotectedCollections unprotected collections}. A skipped
 *     sync causes no warning, and neither does the missing finality of a change that this device
 *     makes about itself or its own member's role.
 */
public record RevocationResult(boolean wasSynced, boolean isFinal, List<String> warnings) {
  /** Creates a result with an immutable copy of the list. */
  public RevocationResult {
    warnings = List.copyOf(warnings);
  }
}
