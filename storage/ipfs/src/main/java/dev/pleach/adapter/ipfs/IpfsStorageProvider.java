package dev.pleach.adapter.ipfs;

import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import java.time.Duration;

/**
 * Opens IPFS as remote storage, through a Kubo node (0.36 or newer) that serves one device or
 * several. An address lists the other devices to read from, as in {@code ipfs:k51…,k51…}. Add
 * {@code ?api=http://…} if the node is not at {@code http://127.0.0.1:5001}.
 *
 * <p>Each device publishes its records under its own IPNS name. The first call logs this name,
 * which the other devices need. Devices that share a node select different names with an option
 * such as {@code ?key=laptop}.
 */
public final class IpfsStorageProvider implements RemoteStorageProvider {
  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

  /** Creates the provider. Called by {@link java.util.ServiceLoader}. */
  public IpfsStorageProvider() {}

  @Override
  public String name() {
    return "ipfs";
  }

  /**
   * {@inheritDoc}
   *
   * <p>The address of the returned storage omits the followed devices, so that the address stays
   * the same when a device is added.
   */
  @Override
  public RemoteStorage open(String address) {
    return open(address, REFRESH_INTERVAL);
  }

  static RemoteStorage open(String address, Duration refreshInterval) {
    IpfsAddress parsed = IpfsAddress.parse(address);
    KuboClient node = new KuboClient(parsed.api());
    return new RemoteStorage(
        parsed.withoutFollowed(),
        new IpfsContentStore(node),
        new IpfsRecordStore(node, parsed.key(), parsed.followed(), refreshInterval));
  }
}
