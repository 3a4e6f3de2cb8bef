package dev.pleach.port;

import java.util.Locale;

/**
 * Opens the remote storages whose addresses begin with the {@link #name} of this provider and a
 * colon.
 */
public non-sealed interface RemoteStorageProvider extends Provider {
  /**
   * Opens a storage. The call may block on the network, but an unreachable storage may also be
   * detected only later.
   *
   * @param address the complete address, as users write it
   * @throws IllegalArgumentException if the address is invalid; the message contains the address
   *     and a valid example
   * @throws StorageException if the storage rejects the request
   */
  RemoteStorage open(String address);

  /**
   * Opens a storage with the provider that the prefix of the address selects.
   *
   * @throws IllegalArgumentException if there is no such provider; the message lists the available
   *     providers
   */
  static RemoteStorage openAny(String address) {
    int colon = address.indexOf(':');
    if (colon < 2) { // a single character is a Windows drive
      throw new IllegalArgumentException(
          "'"
              + address
              + "' does not specify a storage type; for a folder, write folder:"
              + address);
    }
    String kind = address.substring(0, colon).toLowerCase(Locale.ROOT);
    return Provider.named(RemoteStorageProvider.class, kind).open(kind + address.substring(colon));
  }
}
