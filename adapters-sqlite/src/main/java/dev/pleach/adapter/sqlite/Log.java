package dev.pleach.adapter.sqlite;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a write-ahead log from being applied to a database file that the log does not belong to.
 * If a backup replaced the file, SQLite would write the pages of the old log over the backup and
 * corrupt the backup.
 *
 * <p>Every transaction generates a random marker. The last 16 bytes of page 2 contain the previous
 * marker followed by the new one. A log that belongs to the file therefore contains the file's
 * marker, however far a checkpoint has progressed. The offsets are from
 * https://sqlite.org/fileformat2.html#the_write_ahead_log.
 */
final class Log {
  private static final Logger LOG = LoggerFactory.getLogger(Log.class);

  private static final int HEADER_BYTES = 32;
  private static final int FRAME_HEADER_BYTES = 24;
  private static final int MARK_PAGE = 2;
  private static final int TABLE_LEAF = 0x0D;

  private Log() {}

  /** Returns the path of the write-ahead log of a database file. */
  static Path of(Path file) {
    return Disk.beside(file, "-wal");
  }

  /** Renames the log if the log does not belong to the file. No session may be open. */
  static void setAsideIfForeign(Path file) throws IOException {
    Path log = of(file);
    if (log.toFile().length() <= HEADER_BYTES || belongs(log, file)) {
      return;
    }
    int number = 1;
    while (Files.exists(Disk.beside(log, ".foreign-" + number))) {
      number++;
    }
    Path aside = Files.move(log, Disk.beside(log, ".foreign-" + number));
    Disk.syncFolderOf(file);
    LOG.warn(
        "{} does not belong to {}, for example because a backup was restored, and was"
            + " renamed to {}: delete it, unless you still need the file that it belongs to",
        log,
        file,
        aside);
  }

  private static boolean belongs(Path log, Path file) throws IOException {
    try (RandomAccessFile frames = new RandomAccessFile(log.toFile(), "r")) {
      long page = Integer.toUnsignedLong((int) longAt(frames, 4));
      long salts = longAt(frames, 16);
      if (file.toFile().length() < MARK_PAGE * Layout.PAGE_BYTES) {
        return false;
      } else if (page != Layout.PAGE_BYTES) {
        return true; // the header was never written, and SQLite ignores such a log
      }
      long mark;
      try (RandomAccessFile pages = new RandomAccessFile(file.toFile(), "r")) {
        if (longAt(pages, (MARK_PAGE - 1) * page) >>> 56 != TABLE_LEAF) {
          return true; // another program has reorganized the file, so no check is possible
        }
        mark = longAt(pages, MARK_PAGE * page - 8);
      }
      boolean hasMarks = false;
      long frame = FRAME_HEADER_BYTES + page;
      for (long at = HEADER_BYTES, end = frames.length(); at + frame <= end; at += frame) {
        if (longAt(frames, at) >>> 32 == MARK_PAGE && longAt(frames, at + 8) == salts) {
          if (longAt(frames, at + frame - 16) == mark || longAt(frames, at + frame - 8) == mark) {
            return true;
          }
          hasMarks = true;
        }
      }
      return !hasMarks; // a log without markers contains no complete commit
    }
  }

  private static long longAt(RandomAccessFile file, long at) throws IOException {
    byte[] bytes = new byte[8];
    file.seek(at);
    file.readFully(bytes);
    return ByteBuffer.wrap(bytes).getLong();
  }
}
