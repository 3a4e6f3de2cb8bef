package dev.pleach.port;

/** Opens stores of one kind. */
public non-sealed interface StoreProvider extends Provider {
  /**
   * The name of the setting for the data directory. A program that has a data directory always
   * passes this setting.
   */
  String DIRECTORY = "directory";

  /**
   * The name of the setting that contains a {@link StoreKey} in hexadecimal form. The store must
   * encrypt everything that it writes to disk with this key. A provider that cannot encrypt must
   * reject the setting, as {@link Settings#allowOnly} does.
   */
  String ENCRYPTION_KEY = "encryptionKey";

  /**
   * Opens a store.
   *
   * @param settings the settings, which each provider documents; a store without files ignores
   *     {@link #DIRECTORY}
   * @throws IllegalArgumentException if a setting is unknown, missing or invalid; the message
   *     contains its name
   * @throws StoreException if the store cannot be opened
   */
  Store open(Settings settings);

  /**
   * Opens a store like {@link #open(Settings)}, and notifies the listener while the call waits as a
   * standby. The default implementation never notifies the listener.
   */
  default Store open(Settings settings, StandbyListener listener) {
    return open(settings);
  }

  /**
   * Opens a consistent snapshot of an existing store, even while another process writes to the
   * store. The store is neither created nor changed: commits to the snapshot are discarded when the
   * snapshot is closed.
   *
   * @param settings the same settings as for {@link #open(Settings)}
   * @throws StoreException if the store does not exist or cannot be read; the default
   *     implementation always throws
   */
  default Store openSnapshot(Settings settings) {
    throw new StoreException(
        "the store '" + name() + "' has no snapshots: stop the process that uses the store");
  }

  /** Receives the standby state of a store that is being opened, on the thread that opens it. */
  @FunctionalInterface
  interface StandbyListener {
    /**
     * Reports the start or the end of a wait.
     *
     * @param isStandby true if the store's server is reachable and another process holds the store;
     *     false once the wait has ended, whether by a takeover or by a failure
     */
    void standbyChanged(boolean isStandby);

    /** Reports the result of an attempt to reach the store's server. Does nothing by default. */
    default void connectionAttempted(boolean isReachable) {}
  }
}
