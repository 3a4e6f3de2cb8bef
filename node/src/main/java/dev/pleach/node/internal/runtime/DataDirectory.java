package dev.pleach.node.internal.runtime;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.SigningKey;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Texts;
import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.text.CommandInput;
import dev.pleach.port.BackupCipher;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.support.internal.RetryingFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.event.Level;

/**
 * The data directory of a node. The folder {@code store/} contains all replicated data, and {@code
 * keys/} contains the identity of this device.
 *
 * @param keyStore the key store of an encrypted directory that was unlocked with its password
 */
public record DataDirectory(Path path, Optional<FileKeyStore> keyStore) {
  private static final String NAME = "pleach";
  private static final long RESERVE_BYTES = 2L << 30;
  private static final int RESERVE_DIVISOR = 10;
  private static final int STICKY_BIT = 01000;
  private static final int MODE_WITHOUT_OTHERS_WRITE = 07755;
  private static final Set<PosixFilePermission> OTHERS_WRITE =
      Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

  /** Returns the data directory at the absolute form of a path. */
  public static DataDirectory of(Path path) {
    Path full = path.toAbsolutePath().normalize();
    String folder = path.isAbsolute() ? "" : System.getProperty("user.dir", "");
    boolean isUndecodable =
        Texts.hasReplacementCharacter(folder) || !CommandInput.isEncodableFileName(folder);
    Optional<Path> misplaced = MisplacedDirectory.find(full, isUndecodable);
    if (misplaced.isPresent()) {
      return new DataDirectory(misplaced.get(), Optional.empty());
    }
    if (isUndecodable) {
      throw new Failures.BadInputException(
          ("Java cannot encode the name of the working directory in this locale, so '%s'"
                  + " cannot be resolved; %s")
              .formatted(path, CommandInput.LOCALE_REMEDY));
    }
    return new DataDirectory(full, Optional.empty());
  }

  /**
   * Returns the default data directory of the current user, following the conventions of the
   * operating system.
   *
   * @throws Failures.BadInputException if the user has no home directory
   */
  public static Path defaultPath() {
    return defaultPath(
        System.getProperty("os.name", ""),
        System.getProperty("user.home", ""),
        name -> Optional.ofNullable(System.getenv(name)));
  }

  static Path defaultPath(
      String system, String home, Function<String, Optional<String>> environment) {
    if (!Path.of(home).isAbsolute()) { // Java reports "?" if the home is unknown
      throw new Failures.BadInputException(
          "this user has no home folder: specify a data directory with --data");
    }
    if (system.startsWith("Mac")) {
      return Path.of(home, "Library", "Application Support", NAME);
    }
    boolean isWindows = system.startsWith("Windows");
    return environment
        .apply(isWindows ? "LOCALAPPDATA" : "XDG_DATA_HOME")
        .map(Path::of)
        .filter(Path::isAbsolute) // the XDG specification ignores relative paths
        .orElse(isWindows ? Path.of(home, "AppData", "Local") : Path.of(home, ".local", "share"))
        .resolve(NAME);
  }

  /**
   * Removes the write permission of other users, and warns. Anyone who can rename the entries of
   * the directory can replace the store and the keys. A volume of Kubernetes belongs to root, so
   * only the warning is possible there. A drive without permissions gets no warning.
   */
  void restrictWriteAccess() {
    try {
      if (Files.isDirectory(path) && mayOthersWrite(path) && !ignoresPermissions()) {
        Log.report(
            Level.WARN,
            tryRemoveOthersWrite()
                ? "other users could write to the data directory '"
                    + path
                    + "', and now only its owner can"
                : "other users can write to the data directory '"
                    + path
                    + "': make sure that only trusted users have access");
      }
    } catch (UnsupportedOperationException _) {
      // The file system has no POSIX permissions, and its own access rules apply.
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read the permissions of '" + path + "': " + e.getMessage(), e);
    }
  }

  /** Leaves a sticky directory unchanged, because such a directory is shared, like {@code /tmp}. */
  private boolean tryRemoveOthersWrite() {
    try {
      int mode = (Integer) Files.getAttribute(path, "unix:mode");
      if ((mode & STICKY_BIT) == 0) {
        Files.setAttribute(path, "unix:mode", mode & MODE_WITHOUT_OTHERS_WRITE);
      }
      return !mayOthersWrite(path);
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean mayOthersWrite(Path file) throws IOException {
    return Files.getPosixFilePermissions(file).stream().anyMatch(OTHERS_WRITE::contains);
  }

  private boolean ignoresPermissions() throws IOException {
    Path probe = Files.createTempFile(path, "probe-", ""); // accessible only to its owner
    try {
      return mayOthersWrite(probe);
    } finally {
      RetryingFiles.delete(probe);
    }
  }

  /**
   * Returns true if the disk has enough free space to download the attachments of peers and still
   * leave space for documents. The reserve is 2 GiB, or a tenth of a small disk.
   */
  boolean hasSpaceForAttachments() {
    try {
      FileStore disk = Files.getFileStore(path);
      return exceedsReserve(disk.getUsableSpace(), disk.getTotalSpace());
    } catch (IOException _) {
      return true; // a write will reveal whether there is space
    }
  }

  static boolean exceedsReserve(long free, long full) {
    return free >= Math.min(RESERVE_BYTES, full / RESERVE_DIVISOR);
  }

  /** Returns true if a password is needed to open the directory. */
  public boolean isEncrypted() {
    return FileKeyStore.isEncrypted(path);
  }

  /**
   * Returns this directory, unlocked with a password. An unencrypted directory becomes encrypted,
   * and its existing data is encrypted when the store is opened.
   *
   * @throws dev.pleach.port.WrongPasswordException if the password is wrong; nothing is changed
   */
  public DataDirectory withPassword(byte[] password) {
    if (!isEncrypted() && !StoreOpener.ofDefaultStore(this).existingStores().isEmpty()) {
      restrictWriteAccess();
      openStore().close(); // detects a running node or corruption before any change
    }
    return new DataDirectory(path, Optional.of(FileKeyStore.in(path, password)));
  }

  /** Opens or creates the default store of the directory. */
  public Store openStore() {
    return StoreOpener.ofDefaultStore(this).open();
  }

  public KeyStore keys() {
    return keyStore.orElseGet(() -> FileKeyStore.in(path, SystemPorts.entropy()));
  }

  /** Returns the existing keys in memory, so that a renewal does not change the key files. */
  KeyStore copyOfKeys() {
    if (!Files.isDirectory(path.resolve("keys"))) {
      throw new Failures.BadInputException(
          "'"
              + path
              + "' has no folder 'keys': copy the whole data directory, or call"
              + " pleach.diagnose() in an application that stores its keys elsewhere");
    }
    KeyStore stored = keys();
    return InMemKeyStore.of(stored.peerKey(), stored.authorKey());
  }

  /**
   * Returns the keys for a snapshot. Writes to a snapshot use a new author key that is used nowhere
   * else.
   */
  KeyStore snapshotKeys() {
    KeyStore deviceKeys = keys();
    KeyStore fresh = InMemKeyStore.create();
    return new KeyStore() {
      @Override
      public SigningKey peerKey() {
        return deviceKeys.peerKey();
      }

      @Override
      public SigningKey authorKey() {
        return fresh.authorKey();
      }

      @Override
      public SigningKey renewAuthorKey() {
        return fresh.renewAuthorKey();
      }

      @Override
      public Optional<BackupCipher> backupCipher() {
        return deviceKeys.backupCipher();
      }
    };
  }
}
