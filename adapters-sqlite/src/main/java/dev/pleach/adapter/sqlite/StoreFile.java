package dev.pleach.adapter.sqlite;

import dev.pleach.port.CorruptDataException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;

/** Makes, checks and copies the file as a whole. */
final class StoreFile {
  private static final int HEADER_BYTES = 100;
  private static final int FORMAT_AT = 60;
  private static final int APPLICATION_AT = 68;

  private StoreFile() {}

  /**
   * Makes the file if it is missing or empty, or else looks at it before SQLite does, which would
   * change it. The caller has the {@link StoreLock}, and no session is open.
   */
  static void prepare(Path file) throws IOException, SQLException {
    boolean isNew = Files.notExists(file) || Files.size(file) == 0;
    if (!isNew) {
      check(file);
    }
    Log.setAsideIfForeign(file);
    if (isNew) {
      Path draft = Disk.beside(file, "-new");
      Files.deleteIfExists(draft);
      Files.createFile(draft, Disk.ownerOnly("rw-------"));
      finish(draft, Layout.CREATE);
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      Disk.syncFolderOf(file);
    }
  }

  private static void check(Path file) throws IOException {
    byte[] header = new byte[HEADER_BYTES];
    long length;
    // For writing too: SQLite would open a file that may only be read, and fail later.
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      length = bytes.length();
      bytes.readFully(header, 0, (int) Math.min(length, HEADER_BYTES));
    }
    ByteBuffer fields = ByteBuffer.wrap(header);
    Layout.require(file, fields.getInt(APPLICATION_AT), fields.getInt(FORMAT_AT));
    // SQLite misses a missing page, but fills a part of one with zeros.
    if (length % Layout.PAGE_BYTES != 0 && Log.of(file).toFile().length() == 0) {
      throw new CorruptDataException(
          "the store " + file + " is cut short, at " + length + " bytes: " + Failures.RESTORE);
    }
  }

  /** Writes what a session sees into a file that is not there. */
  static void copy(Session session, Path target) throws IOException, SQLException {
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    Path whole = target.toAbsolutePath();
    Path draft =
        Files.createTempFile(Disk.folderOf(whole), "pleach-", ".part", Disk.ownerOnly("rw-------"));
    try {
      session.run("VACUUM INTO '" + Session.uri(draft).replace("'", "''") + "'");
      // Its pages are others, so no log of the original belongs to it.
      finish(draft, "PRAGMA journal_mode = OFF;" + Layout.MARK + "; PRAGMA journal_mode = WAL");
      Files.move(draft, whole);
      Disk.syncFolderOf(whole);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  private static void finish(Path draft, String script) throws IOException, SQLException {
    try (Session session = Session.open(draft)) {
      session.run(script);
    }
    try (RandomAccessFile bytes = new RandomAccessFile(draft.toFile(), "rw")) {
      bytes.getFD().sync();
    }
  }
}
