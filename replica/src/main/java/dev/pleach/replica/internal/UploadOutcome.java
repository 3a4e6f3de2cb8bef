package dev.pleach.replica.internal;

/** The result of an upload of attachments to the host of a private database. */
public enum UploadOutcome {
  /** The host has all attachments that this device can upload. */
  STORED(""),
  /** A later attempt may succeed. */
  INTERRUPTED("the upload of attachments has not finished"),
  /** The host has refused an attachment or its document. */
  NO_SPACE(
      "the host lacks attachments, because its quota or its disk is full; erase or purge data, or ask the operator for more space"),
  /** A chunk could not be read, transferred or stored. */
  FAILED(
      "the host could not download or store an attachment; sync again, and check the stores of both devices if the failure persists"),
  /** The relay stores no attachments of the database. */
  UNSUPPORTED(
      "the node stores the documents but not their attachments, because the node does not host the database; call hostAt"),
  /** This device has copied a reference, and cannot get the content. */
  UNAVAILABLE(
      "the host lacks an attachment whose reference this device has copied; connect to a device or host that has the content, or remove the reference"),
  /** This device is a host that may not upload to the other host. */
  NEEDS_ADMIN(
      "this host may not copy its attachments to a node that was already a member; let an admin of the database call hostAt and stopHostingAt"),
  /** This device has unsent attachments, and may no longer write. */
  NOT_A_WRITER(
      "the host lacks attachments of this device, and accepts them only from a writer; ask an admin for the role WRITE, and sync again");

  private final String explanation;

  UploadOutcome(String explanation) {
    this.explanation = explanation;
  }

  /** Returns the reason and a remedy in English, or an empty string for {@link #STORED}. */
  public String explanation() {
    return explanation;
  }
}
