package dev.pleach.docdb;

/**
 * The storage usage and quota of one user on a node that hosts databases.
 *
 * @param name the user name that the node's {@link HostTerms#users} function returned
 * @param databases the number of databases that the user has registered with the node
 * @param bytes the total size of the edits and attachments in those databases, before packing
 * @param bytesMax the quota in bytes; edits that exceed the quota stay on the devices until space
 *     is freed
 * @param isFull whether the node has refused an edit or an attachment since it started or since
 *     space was last freed, whichever is later
 * @param isBlocked whether the operator has {@linkplain UserSettings#isBlocked blocked} the user
 */
public record HostedUser(
    String name, int databases, long bytes, long bytesMax, boolean isFull, boolean isBlocked) {
  /** Creates the usage of a user who is not blocked. */
  public HostedUser(String name, int databases, long bytes, long bytesMax, boolean isFull) {
    this(name, databases, bytes, bytesMax, isFull, false);
  }
}
