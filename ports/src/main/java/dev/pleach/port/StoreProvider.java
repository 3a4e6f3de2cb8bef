package dev.pleach.port;

/** Opens stores of one kind. */
public non-sealed interface StoreProvider extends Provider {
  /** The setting that names the data directory; programs that have one always give it. */
  String DIRECTORY = "directory";

  /**
   * The setting that holds a {@link StoreKey}, in its hexadecimal form: everything that reaches a
   * disk is to be encrypted with it. A provider that cannot must refuse the setting, as {@link
   * Settings#allowOnly} does.
   */
  String ENCRYPTION_KEY = "encryptionKey";

  /**
   * Opens a store.
   *
   * @param settings the provider documents which it knows; a store without files passes over {@link
   *     #DIRECTORY}
   * @throws IllegalArgumentException if a setting is unknown, lacks or is bad; the message names it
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
  }
}
