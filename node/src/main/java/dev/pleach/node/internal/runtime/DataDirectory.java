package dev.pleach.node.internal.runtime;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.TextDecoder;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreInUseException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.event.Level;

/**
 * A node's data directory: {@code store/} with everything replicated, {@code keys/} with what makes
 * this device itself.
 *
 * @param keyStore of an encrypted one that was opened by its password
 */
public record DataDirectory(Path path, Optional<FileKeyStore> keyStore) {
  private static final String NAME = "pleach";
  private static final long SPARE_BYTES = 2L << 30;
  private static final int SPARE_PART = 10;
  private static final Set<PosixFilePermission> OTHERS_WRITE =
      Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);

  /**
   * Returns a data directory, which is opened by its whole name.
   *
   * <p>Started without a locale, earlier releases wrote each byte of a letter in the name of the
   * folder they were started in as a question mark, and kept the data there. It is found there.
   */
  public static DataDirectory of(Path path) {
    Path whole = path.toAbsolutePath().normalize();
    String folder = path.isAbsolute() ? "" : System.getProperty("user.dir", "");
    boolean isLost = TextDecoder.isDamaged(folder) || !TextDecoder.isNameable(folder);
    File misplaced = new File(questionMarks(whole.toString()));
    boolean isElsewhere = !TextDecoder.isAscii(whole.toString()) && !Files.exists(whole);
    if ((isLost || isElsewhere) && misplaced.exists()) {
      Log.say(
          Level.WARN,
          ("the data is in '%s', where an earlier release put it because no locale was set:"
                  + " move it to where you want it while no node runs")
              .formatted(misplaced));
      return new DataDirectory(misplaced.toPath(), Optional.empty());
    }
    if (isLost) {
      throw new Failures.BadInputException(
          "Java cannot name the folder you are in, and so not '%s', in this locale; %s"
              .formatted(path, TextDecoder.LOCALE_REMEDY));
    }
    return new DataDirectory(whole, Optional.empty());
  }

  /**
   * Returns where the data of this user lies if no directory is named, as the system has it.
   *
   * @throws Failures.BadInputException if this user has no home
   */
  public static Path usual() {
    return usual(
        System.getProperty("os.name", ""),
        System.getProperty("user.home", ""),
        name -> Optional.ofNullable(System.getenv(name)));
  }

  static Path usual(String system, String home, Function<String, Optional<String>> environment) {
    if (!Path.of(home).isAbsolute()) { // Java says "?" where nothing is known
      throw new Failures.BadInputException("this user has no home folder: name one with --data");
    }
    if (system.startsWith("Mac")) {
      return Path.of(home, "Library", "Application Support", NAME);
    }
    boolean isWindows = system.startsWith("Windows");
    return environment
        .apply(isWindows ? "LOCALAPPDATA" : "XDG_DATA_HOME")
        .map(Path::of)
        .filter(Path::isAbsolute) // another counts as none, says the XDG specification
        .orElse(isWindows ? Path.of(home, "AppData", "Local") : Path.of(home, ".local", "share"))
        .resolve(NAME);
  }

  private static String questionMarks(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = bytes[i] < 0 ? (byte) '?' : bytes[i];
    }
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  /**
   * Refuses a directory in which others may write: whoever can rename its entries can put another
   * store and other keys in their place. On a drive without permissions nobody can forbid it.
   */
  void requireOwn() {
    try {
      if (Files.isDirectory(path) && mayOthersWrite(path) && !ignoresPermissions()) {
        throw new Failures.FailedException(
            "others may write in the data directory '" + path + "': chmod go-w " + path);
      }
    } catch (UnsupportedOperationException e) {
      // A file system without such permissions; its own rules hold.
    } catch (IOException e) {
      throw new UncheckedIOException("cannot look at '" + path + "': " + e.getMessage(), e);
    }
  }

  private static boolean mayOthersWrite(Path file) throws IOException {
    return Files.getPosixFilePermissions(file).stream().anyMatch(OTHERS_WRITE::contains);
  }

  private boolean ignoresPermissions() throws IOException {
    Path probe = Files.createTempFile(path, "probe-", ""); // for its owner only
    try {
      return mayOthersWrite(probe);
    } finally {
      Files.delete(probe);
    }
  }

  /**
   * Returns true if its disk has room for what others have written down at length, and documents
   * still do not want for any: 2 GiB, of a small disk a tenth.
   */
  boolean hasRoomToSpare() {
    try {
      FileStore disk = Files.getFileStore(path);
      return isRoomToSpare(disk.getUsableSpace(), disk.getTotalSpace());
    } catch (IOException e) {
      return true; // whether there is any shows when it is written
    }
  }

  static boolean isRoomToSpare(long free, long whole) {
    return free >= Math.min(SPARE_BYTES, whole / SPARE_PART);
  }

  /** Returns true if a password is needed to open it. */
  public boolean isEncrypted() {
    return FileKeyStore.isEncrypted(path);
  }

  /**
   * Returns this directory, opened by its password. One that is not encrypted is from now on; what
   * is in it is encrypted when it is opened.
   *
   * @throws dev.pleach.port.WrongPasswordException if it is another one; nothing is changed
   */
  public DataDirectory withPassword(byte[] password) {
    if (isInSqlite()) {
      throw new Failures.BadInputException(
          "the documents in '"
              + path
              + "' are in SQLite, which is not encrypted here: encrypt the disk, or export them"
              + " and import the archive into an encrypted directory");
    }
    if (!isEncrypted() && Files.isDirectory(path.resolve("store"))) {
      requireOwn();
      openStore().close(); // a node that runs, or damage, shows before anything is changed
    }
    return new DataDirectory(path, Optional.of(FileKeyStore.in(path, password)));
  }

  /** Returns true if a program has made it by {@code Pleach.open(folder)}. */
  boolean isInSqlite() {
    return Files.exists(path.resolve("pleach.db")) && !Files.exists(path.resolve("store"));
  }

  public Store openStore() {
    return isInSqlite() ? SqliteStore.open(path.resolve("pleach.db")) : RocksStores.open(options());
  }

  private RocksStoreOptions options() {
    RocksStoreOptions plain = RocksStoreOptions.of(path);
    return keyStore.map(keys -> plain.withKey(keys.storeKey())).orElse(plain);
  }

  /**
   * Opens the store of a directory that a node has used before, also on a disk that is only read.
   */
  public Store openExistingStore() {
    if (!Files.isDirectory(path)) {
      throw new Failures.BadInputException("no data directory '" + path + "'");
    }
    if (isInSqlite()) {
      return openStore();
    }
    if (!Files.isDirectory(path.resolve("store"))) {
      throw new Failures.BadInputException("'" + path + "' is not the data directory of a node");
    }
    return Files.isWritable(path) ? openStore() : RocksStores.openSnapshot(options());
  }

  /**
   * A store, and the keys to open a replica on it.
   *
   * @param store to be closed by who asked for it
   */
  public record Opened(Store store, KeyStore keys) {}

  /** As {@link #openExistingStore}; while a node runs there, with what it has at this moment. */
  public Opened openBesideNode() {
    try {
      return new Opened(openExistingStore(), Files.isWritable(path) ? keys() : keysToRead());
    } catch (StoreInUseException e) {
      if (isInSqlite()) {
        throw e;
      }
      return new Opened(RocksStores.openSnapshot(options()), keysToRead());
    }
  }

  public KeyStore keys() {
    return keyStore.orElseGet(() -> FileKeyStore.in(path, SystemPorts.entropy()));
  }

  /** What is written to a snapshot has an author of its own, who writes nowhere else. */
  private KeyStore keysToRead() {
    KeyStore own = keys();
    KeyStore fresh = InMemKeyStore.create();
    return new KeyStore() {
      @Override
      public SigningKey peerKey() {
        return own.peerKey();
      }

      @Override
      public SigningKey authorKey() {
        return fresh.authorKey();
      }

      @Override
      public SigningKey renewAuthorKey() {
        return fresh.renewAuthorKey();
      }
    };
  }
}
