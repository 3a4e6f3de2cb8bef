package dev.pleach.port;

import java.nio.file.Path;
import java.util.Locale;
import java.util.function.BiFunction;

/**
 * Opens the remote storages whose addresses begin with the {@link #name} of this provider and a
 * colon.
 */
public non-sealed interface RemoteStorageProvider extends Provider {
  /**
   * Opens a storage. The call may block on the network, but an unreachable storage may also be
   * detected only later.
   *
   * @param address the address as users write it, without the option {@code saved}
   * @throws IllegalArgumentException if the address is invalid; the message contains the address
   *     and a valid example
   * @throws StorageException if the storage rejects the request
   */
  RemoteStorage open(String address);

  /**
   * Opens a storage like {@link #open(String)}, for a device whose data is in the given folder. The
   * folder lets a provider decide {@link ContentStore#isOnThisDevice}. The default ignores the
   * folder.
   */
  default RemoteStorage open(String address, Path dataFolder) {
    return open(address);
  }

  /**
   * Opens a storage with the provider that the prefix of the address selects.
   *
   * <p>Every address may have the option {@code saved}, which this method removes and applies.
   * {@code ?saved=written} declares that the storage is a second copy as soon as the data is
   * written, and {@code ?saved=read} declares that the storage is {@linkplain
   * ContentStore#isOnThisDevice on this device}.
   *
   * @throws IllegalArgumentException if there is no such provider, or the address is invalid
   */
  static RemoteStorage openAny(String address) {
    return openAny(address, RemoteStorageProvider::open);
  }

  /** Like {@link #openAny(String)}, but calls {@link #open(String, Path)}. */
  static RemoteStorage openAny(String address, Path dataFolder) {
    return openAny(address, (provider, normalized) -> provider.open(normalized, dataFolder));
  }

  private static RemoteStorage openAny(
      String address, BiFunction<RemoteStorageProvider, String, RemoteStorage> opener) {
    int colon = address.indexOf(':');
    if (colon < 2) { // a single character is a Windows drive
      throw new IllegalArgumentException(
          "'"
              + address
              + "' does not specify a storage type; for a folder, write folder:"
              + address);
    }
    String kind = address.substring(0, colon).toLowerCase(Locale.ROOT);
    RemoteStorageProvider provider = Provider.named(RemoteStorageProvider.class, kind);
    return SavedOption.open(
        kind + address.substring(colon), plain -> opener.apply(provider, plain));
  }
}
