package dev.pleach.docdb.internal.store;

/**
 * The name prefixes of all state records that this module stores. A name must never change.
 *
 * <p>{@code docs/spec/store-format.md} specifies the layouts, and {@code StoreSchemaTest} checks
 * that the specification lists the same names.
 */
public final class StoreSchema {
  /** The public databases that this device has joined. */
  public static final String PUBLIC_DATABASES = "docdb/database/";

  /** The private databases that this device has joined. */
  public static final String PRIVATE_DATABASES = "docdb/closed/";

  /** The database that each local name refers to. */
  public static final String DATABASE_NAMES = "docdb/named/";

  /** The secret with which devices join from an archive of a database. */
  public static final String ARCHIVE_SECRETS = "docdb/archived/";

  /** The index definitions of each collection. */
  public static final String INDEXES = "docdb/indexes/";

  /** The text index definition of each collection. */
  public static final String TEXT_INDEXES = "docdb/words/";

  /** The schema of each collection. */
  public static final String SCHEMAS = "docdb/schema/";

  /** The collections that were removed from this device only. */
  public static final String EVICTED_COLLECTIONS = "docdb/dropped/";

  /** The collections that sync only because this device stores their data. */
  public static final String INACTIVE_COLLECTIONS = "docdb/inactive/";

  /** The position in each catalogue up to which the stored collections are known to sync. */
  public static final String CHECKED_CATALOGUES = "docdb/checked/";

  /** The subscriptions of collections. */
  public static final String SUBSCRIPTIONS = "docdb/subscriptions/";

  /** The patterns of the collections that sync automatically. */
  public static final String SYNC_PATTERNS = "docdb/kept/";

  /** The collections that sync although they match no pattern. */
  public static final String REQUESTED_COLLECTIONS = "docdb/asked/";

  /** The nodes that host each database. */
  public static final String HOSTS = "docdb/hosts/";

  /** The relay of this device, and the relays from the invites of each database. */
  public static final String RELAYS = "docdb/relays/";

  /** The databases that this node hosts, with their users and sizes. */
  public static final String HOSTED_DATABASES = "docdb/hosted/";

  /** The settings that the operator has made for hosted users. */
  public static final String HOSTED_USERS = "docdb/user/";

  /** The scopes of the databases that are being deleted from this device. */
  public static final String PENDING_DELETIONS = "docdb/deleting/";

  /** Cache: the digest of each database when the database was unloaded. */
  public static final String UNLOAD_CHECKPOINTS = "docdb/left/";

  private StoreSchema() {}
}
