package dev.pleach.browser.store;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The log: the batches since the newest segments were made, one record each. The file is written
 * from its beginning again whenever they have become segments.
 *
 * <p>Each checksum begins with that of the record before, the first with the number of the log. So
 * what an earlier log or a write that failed left behind the last record is never taken for one.
 *
 * <p>After each record a witness says how far the log was acknowledged: of a record that is damaged
 * it tells whether it was, or never came to be whole. There are two, written by turns: whatever
 * happens to one, the other is durable.
 */
final class Log {
  private static final int SECTOR_BYTES = 4096;
  private static final int WITNESS_BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** Where the first record begins, behind the witnesses. */
  static final int BEGIN = 2 * SECTOR_BYTES;

  /** What stands before the entries of a record: their length and the checksum. */
  static final int HEADER_BYTES = 2 * Integer.BYTES;

  private final DiskFile file;
  private long number;
  private long end = BEGIN;
  private int checksum;
  private int witnessAt;
  private boolean isUnsure;

  /**
   * Says how far a log was acknowledged.
   *
   * @param manifest number of the manifest then
   * @param log number of the log
   * @param end where its last record ended
   */
  record Witness(long manifest, long log, long end) {}

  Log(DiskFile file) {
    this.file = file;
  }

  /** Begins the first log of all. */
  void create(long newNumber, int room) {
    begin(newNumber, room);
    witness(0);
    file.flush();
  }

  /**
   * Begins a new log; what is in the file does not count any more.
   *
   * @param room for how many bytes of records the file has room, so that it seldom grows
   */
  void begin(long newNumber, int room) {
    begin(newNumber);
    if (file.size() != BEGIN + room) {
      file.truncate(BEGIN + room);
    }
  }

  private void begin(long newNumber) {
    number = newNumber;
    end = BEGIN;
    checksum = (int) newNumber;
  }

  /** Returns the bytes of all records. */
  long bytes() {
    return end - BEGIN;
  }

  /**
   * Adds a record and returns when it is durable. If it throws, the record is not here.
   *
   * @param entries with {@link #HEADER_BYTES} left free at their beginning
   */
  void add(EntryBuffer entries, long manifest) {
    settle();
    int length = entries.length();
    ByteBuffer header = ByteBuffer.wrap(entries.bytes());
    header.putInt(length - HEADER_BYTES).putInt(checksum);
    int sum = EntryBuffer.checksum(entries.bytes(), 0, length);
    header.putInt(Integer.BYTES, sum);
    isUnsure = true;
    file.write(entries.bytes(), 0, length, end);
    file.flush();
    isUnsure = false;
    end += length;
    checksum = sum;
    witness(manifest);
  }

  /** Makes unreadable what a failed write left behind the last record; needs no room. */
  void settle() {
    if (isUnsure) {
      int left = (int) Math.min(HEADER_BYTES, file.size() - end);
      if (left > 0) {
        file.write(new byte[left], 0, left, end);
        file.flush();
      }
      isUnsure = false;
    }
  }

  /** Overwrites what lies behind the last record, durably. */
  void clear() {
    Zeros.fill(file, end, Long.MAX_VALUE);
    file.flush();
  }

  /** Writes the witness; the next record makes it durable. */
  private void witness(long manifest) {
    witnessAt = SECTOR_BYTES - witnessAt;
    ByteBuffer bytes = ByteBuffer.allocate(WITNESS_BYTES);
    bytes.putLong(manifest).putLong(number).putLong(end);
    bytes.putInt(EntryBuffer.checksum(bytes.array(), 0, bytes.position()));
    try {
      file.write(bytes.array(), 0, WITNESS_BYTES, witnessAt);
    } catch (StoreException e) {
      // the record is durable all the same, and the next one meets the same trouble
    }
  }

  /** Returns the latest witness, if there is one. */
  Optional<Witness> witness() {
    Optional<Witness> one = witnessAt(0);
    Optional<Witness> other = witnessAt(SECTOR_BYTES);
    boolean isOther =
        other.isPresent()
            && one.filter(
                    w ->
                        w.log() > other.get().log()
                            || w.log() == other.get().log() && w.end() > other.get().end())
                .isEmpty();
    witnessAt = isOther ? SECTOR_BYTES : 0;
    return isOther ? other : one;
  }

  private Optional<Witness> witnessAt(int position) {
    byte[] bytes = new byte[WITNESS_BYTES];
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int summed = WITNESS_BYTES - Integer.BYTES;
    if (file.read(bytes, 0, WITNESS_BYTES, position) < WITNESS_BYTES
        || in.getInt(summed) != EntryBuffer.checksum(bytes, 0, summed)) {
      return Optional.empty();
    }
    return Optional.of(new Witness(in.getLong(), in.getLong(), in.getLong()));
  }

  /**
   * Reads all records of a log, and goes on behind the last.
   *
   * @throws CorruptDataException if one that was acknowledged is damaged
   */
  void read(long ofNumber, Consumer<Entry> entries) {
    begin(ofNumber);
    byte[] bytes = new byte[(int) Math.max(0, file.size() - BEGIN)];
    int there = file.read(bytes, 0, bytes.length, BEGIN);
    int at = 0;
    while (at + HEADER_BYTES <= there) {
      ByteBuffer header = ByteBuffer.wrap(bytes, at, HEADER_BYTES);
      int next = at + HEADER_BYTES + header.getInt();
      int sum = header.getInt();
      if (next <= at + HEADER_BYTES || next > there || sum != sum(bytes, at, next)) {
        break;
      }
      EntryBuffer.entries(bytes, at + HEADER_BYTES, next).forEach(entries);
      at = next;
      checksum = sum;
    }
    end += at;
    long acknowledged = witness().filter(w -> w.log() == number).map(Witness::end).orElse(end);
    if (end < acknowledged) {
      throw new CorruptDataException(
          "the log is damaged from byte " + end + " on, of " + acknowledged);
    }
    if (at > 0) {
      file.flush(); // the last record may never have been
    }
  }

  private int sum(byte[] bytes, int from, int to) {
    ByteBuffer.wrap(bytes).putInt(from + Integer.BYTES, checksum);
    return EntryBuffer.checksum(bytes, from, to);
  }

  void close() {
    file.close();
  }
}
