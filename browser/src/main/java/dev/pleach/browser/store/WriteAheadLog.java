package dev.pleach.browser.store;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Appends batches to the write-ahead log, and replays them. The log has one record for each batch
 * or group of batches since the newest segments were written. After the batches have been written
 * to segments, the file is reused from its beginning.
 *
 * <p>Each checksum includes the checksum of the previous record, and the first checksum includes
 * the number of the log. Bytes that an earlier log or a failed write left after the last record are
 * therefore never mistaken for a record.
 *
 * <p>After each record, a durability marker stores how far the log was acknowledged. The marker
 * distinguishes a corrupt acknowledged record from a record that was never completely written. Two
 * markers are written alternately, so one marker is durable even if the other is lost.
 */
final class WriteAheadLog {
  private static final int SECTOR_BYTES = 4096;
  private static final int MARKER_BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** The space that is allocated beyond staged entries, for the overhead of their record. */
  private static final int MARGIN_BYTES = 64;

  /** The offset of the first record, after the durability markers. */
  static final int BEGIN = 2 * SECTOR_BYTES;

  /** The size of a record's header, which contains the length of the entries and the checksum. */
  static final int HEADER_BYTES = 2 * Integer.BYTES;

  private final DiskFile file;
  private final FileCipher cipher;
  private long number;
  private long end = BEGIN;
  private int checksum;
  private int markerOffset;
  private boolean isWriteInDoubt;

  /** The entries of the next record, which are only in memory. */
  private Optional<EntryBuffer> staged = Optional.empty();

  /** The offset up to which disk space is allocated for staged entries. */
  private long allocatedEnd;

  /**
   * The position up to which a log was acknowledged.
   *
   * @param manifest the number of the manifest at that time
   * @param log the number of the log
   * @param end the offset at which the last record ended
   */
  record DurabilityMarker(long manifest, long log, long end) {}

  WriteAheadLog(DiskFile file, FileCipher cipher) {
    this.file = file;
    this.cipher = cipher;
  }

  /** Starts the first log of a new store. */
  void create(long newNumber, int capacity) {
    begin(newNumber, capacity);
    durabilityMarker(0);
    file.flush();
  }

  /**
   * Starts a new log. The current contents of the file become obsolete.
   *
   * @param capacity the number of bytes to preallocate for records, so that the file rarely grows
   */
  void begin(long newNumber, int capacity) {
    begin(newNumber);
    if (file.size() != BEGIN + capacity) {
      file.truncate(BEGIN + capacity);
    }
  }

  private void begin(long newNumber) {
    number = newNumber;
    end = BEGIN;
    allocatedEnd = BEGIN;
    checksum = (int) newNumber;
  }

  /** Returns the total size of all records. */
  long bytes() {
    return end - BEGIN;
  }

  /**
   * Appends a record, and returns when it is durable. If this method throws, the record is not part
   * of the log.
   *
   * @param entries the entries, with {@link #HEADER_BYTES} reserved at the beginning
   */
  void add(EntryBuffer entries, long manifest) {
    discardFailedWrite();
    entries.encryptFrom(HEADER_BYTES, cipher, location(end));
    int length = entries.length();
    ByteBuffer header = ByteBuffer.wrap(entries.bytes());
    header.putInt(length - HEADER_BYTES).putInt(checksum);
    int sum = EntryBuffer.checksum(entries.bytes(), 0, length);
    header.putInt(Integer.BYTES, sum);
    isWriteInDoubt = true;
    file.write(entries.bytes(), 0, length, end);
    file.flush();
    isWriteInDoubt = false;
    end += length;
    checksum = sum;
    durabilityMarker(manifest);
  }

  /**
   * Adds entries to the next record, and allocates their disk space so that a full disk is detected
   * immediately. If this method throws, the earlier staged entries remain staged.
   */
  void stage(EntryBuffer entries) {
    discardFailedWrite();
    EntryBuffer record = staged.orElseGet(() -> new EntryBuffer(HEADER_BYTES));
    allocate(end + record.length() + entries.length() + cipher.overheadBytes() + MARGIN_BYTES);
    record.add(entries.bytes(), entries.length());
    staged = Optional.of(record);
  }

  /** Writes zeros in whole sectors, because extending a file does not allocate disk space. */
  private void allocate(long neededEnd) {
    if (neededEnd > allocatedEnd) {
      long from = Math.max(end, allocatedEnd);
      long to = (neededEnd + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
      byte[] zeros = new byte[(int) (to - from)];
      file.write(zeros, 0, zeros.length, from);
      allocatedEnd = to;
    }
  }

  int stagedBytes() {
    return staged.isPresent() ? staged.get().length() : 0;
  }

  /**
   * Appends the staged entries as one record, if there are any. If this method throws, no further
   * record may be added.
   */
  void commitStaged(long manifest) {
    if (staged.isPresent()) {
      add(staged.get(), manifest);
      staged = Optional.empty();
    }
  }

  /**
   * Invalidates the bytes that a failed write left after the last record. Needs no additional disk
   * space.
   */
  void discardFailedWrite() {
    if (isWriteInDoubt) {
      int left = (int) Math.min(HEADER_BYTES, file.size() - end);
      if (left > 0) {
        file.write(new byte[left], 0, left, end);
        file.flush();
      }
      isWriteInDoubt = false;
    }
  }

  /** Durably overwrites the bytes after the last record with zeros. */
  void clear() {
    ZeroFiller.fill(file, end, Long.MAX_VALUE);
    file.flush();
  }

  /** Writes the durability marker. The flush of the next record makes the marker durable. */
  private void durabilityMarker(long manifest) {
    markerOffset = SECTOR_BYTES - markerOffset;
    ByteBuffer bytes = ByteBuffer.allocate(MARKER_BYTES);
    bytes.putLong(manifest).putLong(number).putLong(end);
    bytes.putInt(EntryBuffer.checksum(bytes.array(), 0, bytes.position()));
    try {
      file.write(bytes.array(), 0, MARKER_BYTES, markerOffset);
    } catch (StoreException _) {
      // The record is durable despite this failure, and the next write will fail in the same way.
    }
  }

  /** Returns the latest durability marker, if there is one. */
  Optional<DurabilityMarker> durabilityMarker() {
    Optional<DurabilityMarker> one = readMarkerAt(0);
    Optional<DurabilityMarker> other = readMarkerAt(SECTOR_BYTES);
    boolean isOther =
        other.isPresent()
            && one.filter(
                    w ->
                        w.log() > other.get().log()
                            || w.log() == other.get().log() && w.end() > other.get().end())
                .isEmpty();
    markerOffset = isOther ? SECTOR_BYTES : 0;
    return isOther ? other : one;
  }

  private Optional<DurabilityMarker> readMarkerAt(int position) {
    byte[] bytes = new byte[MARKER_BYTES];
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int summed = MARKER_BYTES - Integer.BYTES;
    if (file.read(bytes, 0, MARKER_BYTES, position) < MARKER_BYTES
        || in.getInt(summed) != EntryBuffer.checksum(bytes, 0, summed)) {
      return Optional.empty();
    }
    return Optional.of(new DurabilityMarker(in.getLong(), in.getLong(), in.getLong()));
  }

  /**
   * Reads all records of a log, and positions the log after the last record.
   *
   * @throws CorruptDataException if an acknowledged record is corrupt
   */
  void read(long logNumber, Consumer<Entry> entries) {
    begin(logNumber);
    byte[] bytes = new byte[(int) Math.max(0, file.size() - BEGIN)];
    int bytesRead = file.read(bytes, 0, bytes.length, BEGIN);
    int at = 0;
    while (at + HEADER_BYTES <= bytesRead) {
      ByteBuffer header = ByteBuffer.wrap(bytes, at, HEADER_BYTES);
      int next = at + HEADER_BYTES + header.getInt();
      int sum = header.getInt();
      if (next <= at + HEADER_BYTES
          || next > bytesRead
          || sum != chainedChecksum(bytes, at, next)) {
        break;
      }
      byte[] plain =
          cipher.decrypt(location(end + at), Arrays.copyOfRange(bytes, at + HEADER_BYTES, next));
      EntryBuffer.decode(plain, 0, plain.length).forEach(entries);
      at = next;
      checksum = sum;
    }
    end += at;
    long acknowledged =
        durabilityMarker().filter(w -> w.log() == number).map(DurabilityMarker::end).orElse(end);
    if (end < acknowledged) {
      throw new CorruptDataException("the log is corrupt from byte " + end + " of " + acknowledged);
    }
    if (at > 0) {
      file.flush(); // the last record may never have been flushed
    }
  }

  /** Returns the location for {@link FileCipher} of the record at an offset. */
  private String location(long offset) {
    return "log " + number + " " + offset;
  }

  private int chainedChecksum(byte[] bytes, int from, int to) {
    ByteBuffer.wrap(bytes).putInt(from + Integer.BYTES, checksum);
    return EntryBuffer.checksum(bytes, from, to);
  }

  void close() {
    file.close();
  }
}
