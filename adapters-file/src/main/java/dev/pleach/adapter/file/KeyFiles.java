package dev.pleach.adapter.file;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and makes the key files of one data directory. */
final class KeyFiles {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFiles.class);

  private final Path directory;
  private final Path keys;
  private final Entropy entropy;
  private final SecretForm form;

  /**
   * The key files of a data directory.
   *
   * @param form in which they are written; a plain one is read too, and written again in this
   */
  KeyFiles(Path directory, Entropy entropy, SecretForm form) {
    this.form = form;
    this.directory = directory;
    this.keys = directory.resolve("keys");
    this.entropy = entropy;
  }

  /** True if there is a key of a role. */
  boolean has(KeyRole role) {
    return Files.exists(file(role), LinkOption.NOFOLLOW_LINKS);
  }

  private Path file(KeyRole role) {
    return keys.resolve(role.word() + ".key");
  }

  /** Returns the key of a role, made now if there is none. */
  byte[] readOrMake(KeyRole role) {
    Path file = file(role);
    if (form == SecretForm.PLAIN && has(KeyRole.STORE)) {
      throw new StoreException("'" + directory + "' is encrypted: its password is needed");
    }
    try {
      makeDirectories();
      if (!isFit(role, file)) {
        make(role, file, false, () -> fresh(role, file));
      }
      byte[] seed = read(role, file);
      if (!text(role, file).form().equals(form)) {
        make(role, file, true, () -> seed);
      }
      return seed;
    } catch (IOException e) {
      throw new StoreException(
          "key file " + file + " cannot be read or made: " + e.getMessage(), e);
    }
  }

  /**
   * True if there is a key, and nothing speaks for a new one. An author key may change at any time,
   * so a damaged one stops nobody, and a copy goes on under one of its own.
   */
  private boolean isFit(KeyRole role, Path file) throws IOException {
    if (role != KeyRole.AUTHOR || !has(role)) {
      return has(role);
    }
    try {
      read(role, file);
      return !CopyMark.of(file).isOfCopy(file);
    } catch (CorruptDataException e) {
      return false;
    }
  }

  /** Puts a fresh key in the place of what is there, and returns it. */
  byte[] replace(KeyRole role) {
    Path file = file(role);
    return replace(role, () -> fresh(role, file));
  }

  /** Puts a key in the place of what is there, and returns it. */
  byte[] replace(KeyRole role, Supplier<byte[]> seed) {
    Path file = file(role);
    try {
      makeDirectories();
      make(role, file, true, seed);
      return read(role, file);
    } catch (IOException e) {
      throw new StoreException("key file " + file + " cannot be recreated: " + e.getMessage(), e);
    }
  }

  private void makeDirectories() throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    Private.makeDirectory(directory);
    if (Private.makeDirectory(keys) && Private.ignoresPermissions(keys)) {
      LOG.warn(
          "{} is on a drive without file permissions: anyone who can read the drive can read the keys",
          keys);
    }
    Private.checkNobodyElse(keys, "700", keys);
  }

  /**
   * Writes the key beside, forces it, and gives it its name. Once this returns, the name survives a
   * loss of power.
   *
   * <p>A rename replaces what is there, and a hard link, which does not, is unknown to FAT. So
   * whoever makes a key has the lock of the file beside; who gets it later finds the other's key.
   */
  private void make(KeyRole role, Path file, boolean isForced, Supplier<byte[]> seed)
      throws IOException {
    Path beside = keys.resolve(role.word() + ".part");
    synchronized (KeyFiles.class) { // a process does not wait for its own lock: it fails
      try (FileChannel channel = openOwn(beside)) {
        channel.lock(); // until the channel is closed
        if (!isForced && isFit(role, file)) {
          Files.deleteIfExists(beside);
          return;
        }
        OwnerAcl.apply(beside); // before the file contains the key
        writeAndForce(channel, new KeyText(role, form).write(seed.get()));
        if (role == KeyRole.AUTHOR) {
          CopyMark.of(file).write(beside); // before others can see the key
        }
        Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE);
      }
    }
    forceDirectory(keys);
    forceDirectory(directory);
  }

  private byte[] fresh(KeyRole role, Path file) {
    if (role == KeyRole.AUTHOR && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      LOG.info("{} goes on under a new author key", directory);
    }
    byte[] seed = new byte[SecretForm.SEED_BYTES];
    entropy.fill(seed);
    return seed;
  }

  private static FileChannel openOwn(Path file) throws IOException {
    Set<OpenOption> options =
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    return FileChannel.open(file, options, Private.attributes(file, "rw-------"));
  }

  private static void writeAndForce(FileChannel channel, byte[] bytes) throws IOException {
    channel.truncate(0); // of one who did not come to the end
    ByteBuffer left = ByteBuffer.wrap(bytes);
    while (left.hasRemaining()) {
      channel.write(left);
    }
    channel.force(true);
  }

  private static void forceDirectory(Path directory) throws IOException {
    if (!Private.isPosix(directory)) {
      return; // Windows cannot open a directory, and orders its renames itself
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private byte[] read(KeyRole role, Path file) throws IOException {
    BasicFileAttributes attributes =
        Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (attributes.isSymbolicLink()) {
      throw new StoreException(
          "key file "
              + file
              + " is a symbolic link, which is not followed: put the file itself there");
    }
    KeyText text = text(role, file);
    if (!attributes.isRegularFile() || attributes.size() != text.length()) {
      throw refused(role, file, "it has another length than a key file", null);
    }
    Private.checkNobodyElse(file, "600", keys);
    try {
      return text.read(readWhole(file, text.length()));
    } catch (IllegalArgumentException e) {
      throw refused(role, file, String.valueOf(e.getMessage()), e);
    }
  }

  /** A file from before the directory was encrypted is known by its length. */
  private KeyText text(KeyRole role, Path file) throws IOException {
    KeyText plain = new KeyText(role, SecretForm.PLAIN);
    boolean isPlain = role != KeyRole.STORE && Files.size(file) == plain.length();
    return isPlain ? plain : new KeyText(role, form);
  }

  private static byte[] readWhole(Path file, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
      while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
        continue;
      }
    }
    return bytes.array();
  }

  private static CorruptDataException refused(
      KeyRole role, Path file, String reason, @Nullable Throwable cause) {
    String message =
        "key file "
            + file
            + " is refused: "
            + reason
            + "; restore it from a backup. Without one "
            + (role == KeyRole.STORE
                ? "nothing in the directory can be read"
                : "move it away: others then know this device by a new address");
    return cause == null
        ? new CorruptDataException(message)
        : new CorruptDataException(message, cause);
  }
}
