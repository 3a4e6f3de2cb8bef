package dev.pleach.node.internal.http;

import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.NodeUrl;
import dev.pleach.port.support.internal.RetryingFiles;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * Lets {@code pleach client} find the generated token of a node that the same user runs. The client
 * knows only the node's address, so the folder {@code ~/.pleach} has a {@link TokenFile} for each
 * address.
 *
 * <p>A node locks its file while the node runs. The client ignores a file without a lock, because
 * another user's program may have taken the port of a killed node, and must not get the token.
 * Thread-safe.
 */
public final class RunningNodes {
  /** The lock is beyond the token, because Windows refuses to read locked bytes. */
  private static final long LOCK_POSITION = 1 << 20;

  private static final String ALL_ADDRESSES = "any";

  private RunningNodes() {}

  /** Offers the token of a listening node to this user's clients, until the result is closed. */
  public static Closeable register(HostPort address, String token) throws IOException {
    InetSocketAddress bound = address.resolve();
    Path file = file(name(bound.getAddress()), bound.getPort());
    createPrivateFolder(file.resolveSibling(""));
    RetryingFiles.delete(file);
    String _ = new TokenFile(file).write(token);
    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
    Closeable registration =
        () -> {
          try (channel) {
            RetryingFiles.delete(file);
          }
        };
    try {
      FileLock _ = channel.lock(LOCK_POSITION, 1, false);
      return registration;
    } catch (IOException e) {
      registration.close();
      throw e;
    }
  }

  /** Returns the token of this user's running node at an address, or empty if there is none. */
  public static synchronized Optional<String> findToken(NodeUrl url) {
    try {
      InetAddress host = InetAddress.getByName(url.host());
      URL origin = URI.create(url.origin()).toURL();
      int port = origin.getPort() < 0 ? origin.getDefaultPort() : origin.getPort();
      Path file = file(name(host), port);
      if (!isLocked(file) && host.isLoopbackAddress()) {
        file = file(ALL_ADDRESSES, port);
      }
      return isLocked(file) ? new TokenFile(file).read() : Optional.empty();
    } catch (IOException _) {
      return Optional.empty(); // The request then fails, and its message names the remedy.
    }
  }

  private static boolean isLocked(Path file) throws IOException {
    if (!Files.exists(file)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file)) {
      return channel.tryLock(LOCK_POSITION, 1, true) == null;
    } catch (OverlappingFileLockException _) {
      return true; // The node runs in this process.
    }
  }

  private static String name(InetAddress address) {
    return address.isAnyLocalAddress() ? ALL_ADDRESSES : address.getHostAddress();
  }

  private static Path file(String host, int port) throws IOException {
    String home = System.getProperty("user.home", "");
    String name = "http-token-" + host + "-" + port + networkNamespace();
    try {
      Path folder = Path.of(home);
      if (!folder.isAbsolute() || !Files.isDirectory(folder)) {
        throw new IOException("this user has no home folder");
      }
      return folder.resolve(".pleach").resolve(name.replaceAll("[^\\w.]+", "-"));
    } catch (InvalidPathException e) {
      throw new IOException("Java cannot encode the home folder in this locale", e);
    }
  }

  /** On Linux, containers can share a home folder, and yet use one address for different nodes. */
  private static String networkNamespace() throws IOException {
    Path link = Path.of("/proc/self/ns/net");
    return Files.isSymbolicLink(link)
        ? "-" + Files.readSymbolicLink(link).toString().replaceAll("\\D", "")
        : "";
  }

  private static void createPrivateFolder(Path folder) throws IOException {
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createDirectories(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      Files.createDirectories(folder);
    }
  }
}
