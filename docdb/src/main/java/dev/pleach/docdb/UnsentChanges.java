package dev.pleach.docdb;

/**
 * Decides what {@link Database#evictCollection(String, UnsentChanges)} and {@link
 * Pleach#leaveDatabase(dev.pleach.dag.DatabaseId, UnsentChanges)} do with data that may exist only
 * on this device.
 */
public enum UnsentChanges {
  /**
   * The affected collections stay in the store and continue to sync, until a peer accepts the data
   * for this call, or until a remote storage has the data. A deletion also waits until another
   * holder has accepted each attachment, and until a recovery link, a backup or another device
   * could decrypt a private database. An earlier sync does not count. The call waits up to five
   * seconds for connected peers. {@link Pleach#pendingRemovals} lists these collections.
   */
  KEEP,

  /**
   * The call takes full effect at once, and no other device receives the changes. These include the
   * documents that devices with {@link Subscriptions} have evicted because this device had them.
   */
  DISCARD
}
