package dev.pleach.port;

import dev.pleach.dag.Digest;
import java.util.Optional;

/**
 * Stores content under its SHA-256 hash, so that devices that are never online at the same time can
 * exchange data. Examples are a folder, a bucket and an IPFS node. The storage need not be trusted,
 * because content is verified against its hash.
 *
 * <p>All methods block, are thread-safe and may be retried. They throw {@link StorageException} if
 * the storage is unreachable, rejects the request or is closed. The rules of the contract are
 * listed in docs/spec/ports.md and tested by {@code ContentStoreTck}.
 */
public interface ContentStore extends AutoCloseable {
  /**
   * The maximum length of content, in bytes, which is the limit for the blocks that IPFS nodes
   * exchange.
   */
  int BYTES_MAX = 1 << 20;

  /**
   * Stores content. After this method returns, the content can be read, as far as the storage can
   * guarantee that.
   *
   * @param content up to {@link #BYTES_MAX} bytes
   * @return the SHA-256 hash of the content
   * @throws IllegalArgumentException if the content is too long
   */
  Digest put(byte[] content);

  /**
   * Returns the complete content with the given hash, or an empty optional if the content is
   * missing or corrupt. Missing content may still arrive, because tools that replicate the storage
   * between devices copy files in any order.
   */
  Optional<byte[]> get(Digest name);

  /**
   * Returns true if content with the given hash and length exists, without reading the content. The
   * length check detects truncated transfers.
   */
  boolean has(Digest name, int length);

  /**
   * Marks content as no longer needed. The storage may delete the content immediately, later or
   * never.
   */
  void drop(Digest name);

  /**
   * Returns false only if the adapter has evidence that written content would survive the loss of
   * this device. Returns true for the folder of a cloud drive, for a server on this computer, and
   * in case of doubt. Such a storage is a second copy only after another device has read the
   * content. The result may change from true to false, for example once a drive is mounted.
   */
  boolean isOnThisDevice();

  @Override
  void close();
}
