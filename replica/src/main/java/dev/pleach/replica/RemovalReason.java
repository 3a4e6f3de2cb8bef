package dev.pleach.replica;

/**
 * The reason why an eviction, a leave or a deletion is pending. The most specific reason comes
 * first. Later releases may add constants.
 */
public enum RemovalReason {
  /** An admin has removed this device, so no member accepts its data. */
  REMOVED(
      "This device was removed from the database, so no member accepts its data. Export what you need, and repeat the call with UnsentChanges.DISCARD (--discard-unsent)."),
  /** Only this device can decrypt the copy that a host or a remote storage has. */
  NO_RECOVERY(
      "Only this device has the key of the database, so the copy on a host or in a storage is not safe. Call addRecoveryLink ('client database add-recovery-link'), or write a backup and keep the file elsewhere; after deleteDatabase, join the database again first. To give the data up, use UnsentChanges.DISCARD (--discard-unsent)."),
  /** No connected peer may take the only copy. */
  STORAGE_PEER_NEEDED(
      "The connected peers only receive, or an admin could remove the peers before they pass the data on. Connect to an owner or a host that syncs all affected collections, or name a peer with setStoragePeers. After a sign-out, a member with the collections suffices while all admin devices are connected too; remove a lost admin device with removeDevice."),
  /** The host of a private database lacks attachments, or an upload to a remote storage is due. */
  UPLOAD_NEEDED(
      "The host or the remote storage lacks some data. Call sync, and check the connection and the quota. After a change of the host or the storage, also connect to the former one."),
  /** The data is in a folder on this device, and no other device has read the folder. */
  FOLDER_NOT_READ(
      "The data is in the sync folder, but no other device has read the folder. Sync another device, or append ?saved=written to the address if the folder alone is a safe copy."),
  /** The documents are accepted, but no holder has given a receipt for some attachments. */
  ATTACHMENTS_NOT_ACCEPTED(
      "No other device has accepted some attachments yet. Stay connected while a peer downloads the attachments. Otherwise, free space on a peer, upgrade the peer, or open the attachments there."),
  /** This device can no longer send its documents, and the connected members lack some. */
  NO_ACCESS(
      "This device has signed out or lost a collection, and cannot send what the connected members lack. Connect to a member with all the data, ask for access again, or use UnsentChanges.DISCARD (--discard-unsent)."),
  /** No connected peer has accepted the documents. */
  NOT_ACCEPTED(
      "No connected peer has accepted the documents yet. Stay connected to a device that syncs the whole collection, runs the current release, and is not deleting the collection too."),
  /** No connected peer has the database. */
  NO_PEER(
      "No device with this database is reachable. Connect to such a device, or use UnsentChanges.DISCARD (--discard-unsent) to give the data up.");

  private final String remedy;

  RemovalReason(String remedy) {
    this.remedy = remedy;
  }

  /** Returns an explanation and a remedy in English. */
  public String remedy() {
    return remedy;
  }
}
