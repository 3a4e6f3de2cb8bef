package dev.pleach.docdb;

import java.util.List;

/**
 * A database that a peer {@linkplain Database#announce announces} under its id.
 *
 * @param invite the invite to pass to {@link Pleach#join(Invite)}
 * @param collections the collection names that the peer has chosen to announce
 */
public record DatabaseAnnouncement(Invite invite, List<String> collections) {
  /** Copies the list. */
  public DatabaseAnnouncement {
    collections = List.copyOf(collections);
  }
}
