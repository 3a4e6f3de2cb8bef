package dev.pleach.adapter.sqlite;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a write-ahead log from a file that it does not belong to. SQLite would lay the pages of the
 * log over a backup that was put in the file's place, and ruin it.
 *
 * <p>Every transaction draws a mark, and writes it after the former one into the last 16 bytes of
 * page 2. The file's own mark is therefore in its log, however far a checkpoint has come. Offsets
 * are those of https://sqlite.org/fileformat2.html#the_write_ahead_log.
 */
final class Log {
  private static final Logger LOG = LoggerFactory.getLogger(Log.class);

  private static final int HEADER_BYTES = 32;
  private static final int FRAME_HEADER_BYTES = 24;
  private static final int MARK_PAGE = 2;
  private static final int TABLE_LEAF = 0x0D;

  private Log() {}

  /** Returns where the log of a file lies. */
  static Path of(Path file) {
    return Disk.beside(file, "-wal");
  }

  /** Gives the log another name unless it belongs to the file. No session may be open. */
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
        "{} does not belong to {}, as after a backup was restored, and is now {}: delete it,"
            + " unless you still need the file that it belongs to",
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
        return true; // a header that was never written: SQLite passes over such a log
      }
      long mark;
      try (RandomAccessFile pages = new RandomAccessFile(file.toFile(), "r")) {
        if (longAt(pages, (MARK_PAGE - 1) * page) >>> 56 != TABLE_LEAF) {
          return true; // another program has laid the file out anew, and nothing can be told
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
      return !hasMarks; // then no commit in it is whole
    }
  }

  private static long longAt(RandomAccessFile file, long at) throws IOException {
    byte[] bytes = new byte[8];
    file.seek(at);
    file.readFully(bytes);
    return ByteBuffer.wrap(bytes).getLong();
  }
}
