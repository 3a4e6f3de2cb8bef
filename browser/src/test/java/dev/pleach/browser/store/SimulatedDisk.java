package dev.pleach.browser.store;

import dev.pleach.port.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Simulates the files of a store in memory. The disk can fill up or fail, the process can be killed
 * at any byte of a write, and the power can fail at that moment.
 */
final class SimulatedDisk {
  private static final int PAGE_BYTES = 512;

  final List<File> files;
  private long capacityBytes = Long.MAX_VALUE;
  private long bytesUntilKill = Long.MAX_VALUE;
  private int flushesToFailure = Integer.MAX_VALUE;
  private long written;
  private long read;

  /** Thrown by every write or flush after the simulated process was killed. */
  static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  SimulatedDisk() {
    this(Stream.generate(() -> new byte[0]).limit(PageStore.FILES.size()).toList());
  }

  private SimulatedDisk(List<byte[]> contents) {
    files = contents.stream().map(File::new).toList();
  }

  List<DiskFile> open() {
    return List.copyOf(files);
  }

  /** Limits the total size of all files. */
  void setCapacity(long bytes) {
    capacityBytes = bytes;
  }

  /**
   * Makes one flush fail after the given number of successful flushes. The data of the failed flush
   * may or may not become durable.
   */
  void failFlushAfter(int flushes) {
    flushesToFailure = flushes;
  }

  long bytes() {
    return files.stream().mapToLong(File::size).sum();
  }

  /** Returns how many bytes were written so far. */
  long written() {
    return written;
  }

  /** Returns how many bytes were read so far. */
  long read() {
    return read;
  }

  /** Kills the process after it has written the given number of further bytes. */
  void killAfter(long bytes) {
    bytesUntilKill = bytes;
  }

  /** Returns the disk as the next process finds it, with all written data. */
  SimulatedDisk afterKill() {
    return new SimulatedDisk(files.stream().map(file -> file.current.clone()).toList());
  }

  /**
   * Returns the disk after a power loss. Each page has a state from some time since the last flush.
   */
  SimulatedDisk afterPowerLoss(Random random) {
    return new SimulatedDisk(files.stream().map(file -> file.afterPowerLoss(random)).toList());
  }

  private record Change(byte[] bytes, long position, boolean isTruncation) {
    byte[] applyTo(byte[] file) {
      if (isTruncation) {
        return Arrays.copyOf(file, (int) position);
      }
      int end = (int) position + bytes.length;
      byte[] changed = file.length < end ? Arrays.copyOf(file, end) : file;
      System.arraycopy(bytes, 0, changed, (int) position, bytes.length);
      return changed;
    }
  }

  /** A simulated file, with its contents at the last flush and all later changes. */
  final class File implements DiskFile {
    byte[] current;
    private byte[] durable;
    private final List<Change> changes = new ArrayList<>();

    File(byte[] contents) {
      current = contents;
      durable = contents.clone();
    }

    private void change(Change change) {
      changes.add(change);
      current = change.applyTo(current);
    }

    private byte[] afterPowerLoss(Random random) {
      List<byte[]> versions = new ArrayList<>(List.of(durable));
      for (Change change : changes) {
        versions.add(change.applyTo(versions.get(versions.size() - 1).clone()));
      }
      byte[] left = new byte[versions.get(random.nextInt(versions.size())).length];
      for (int at = 0; at < left.length; at += PAGE_BYTES) {
        byte[] version = versions.get(random.nextInt(versions.size()));
        int length = Math.min(Math.min(PAGE_BYTES, left.length - at), version.length - at);
        if (length > 0) {
          System.arraycopy(version, at, left, at, length);
        }
      }
      return left;
    }

    @Override
    public long size() {
      return current.length;
    }

    @Override
    public int read(byte[] into, int from, int length, long position) {
      int bytesRead = (int) Math.max(0, Math.min(length, current.length - position));
      read += bytesRead;
      if (bytesRead > 0) {
        System.arraycopy(current, (int) position, into, from, bytesRead);
      }
      return bytesRead;
    }

    @Override
    public void write(byte[] bytes, int from, int length, long position) {
      long available = capacityBytes - SimulatedDisk.this.bytes() + current.length - position;
      long fitting = position + length <= current.length ? length : Math.min(length, available);
      int count = (int) Math.max(0, Math.min(fitting, bytesUntilKill));
      if (count > 0) {
        change(new Change(Arrays.copyOfRange(bytes, from, from + count), position, false));
      }
      written += count;
      killIfDue(count, length);
      if (count < length) {
        throw new StoreException("the disk is full");
      }
    }

    private void killIfDue(long bytes, long requested) {
      if (bytesUntilKill < requested) {
        bytesUntilKill = 0;
        throw new Killed();
      }
      bytesUntilKill -= bytesUntilKill == Long.MAX_VALUE ? 0 : bytes;
    }

    @Override
    public void truncate(long size) {
      killIfDue(1, 1);
      if (size - current.length > capacityBytes - SimulatedDisk.this.bytes()) {
        throw new StoreException("the disk is full");
      }
      change(new Change(new byte[0], size, true));
    }

    @Override
    public void flush() {
      killIfDue(1, 1);
      if (flushesToFailure-- == 0) {
        throw new StoreException("the disk fails");
      }
      for (Change change : changes) {
        durable = change.applyTo(durable);
      }
      changes.clear();
    }

    @Override
    public void close() {}
  }
}
