package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.PublicKey;
import java.util.List;

/**
 * A device that belongs to a member of a private database.
 *
 * @param key the peer key of the device
 * @param authors the keys with which the device has signed blocks, in the order in which they were
 *     added
 * @param name the encrypted name that the device gave itself; {@link MemberEntries#nameOf} decrypts
 *     it
 * @param isOut whether the device was removed
 */
public record Device(PublicKey key, List<AuthorId> authors, SealedName name, boolean isOut) {
  /** Copies the list. */
  public Device {
    authors = List.copyOf(authors);
  }
}
