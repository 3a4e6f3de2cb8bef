package dev.pleach.port;

/**
 * A storage through which devices sync their documents without having to be online at the same
 * time.
 *
 * @param address the address that users enter, such as {@code folder:/home/ann/Dropbox/notes},
 *     which stays the same across restarts of a device
 * @param contents stores the immutable content
 * @param names stores the mutable records
 */
public record RemoteStorage(String address, ContentStore contents, NameSystem names)
    implements AutoCloseable {
  /** Closes the content store and the name system. */
  @Override
  public void close() {
    contents.close();
    names.close();
  }
}
