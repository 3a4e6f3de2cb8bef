package dev.pleach.docdb.internal.limit;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the memory of the objects that a sort or a stage retains. A method throws {@link
 * QueryMemoryException} if the budget is exhausted. Not thread-safe.
 */
public final class BufferMemory {
  private static final long RECOUNT_BYTES_MIN = 256 << 10;

  private final Reservation reservation;
  private final MemoryUse use;
  private final @Nullable Object contents;
  private @Nullable SizeCounter counter;
  private long bytesAtRecount;
  private List<? extends BufferedValue.Holder> encodable = List.of();
  private long decodedBytesMax = Long.MAX_VALUE;
  private boolean isEncoding;

  private BufferMemory(Reservation owner, MemoryUse use, @Nullable Object contents) {
    this.reservation = owner.child();
    this.use = use;
    this.contents = contents;
  }

  /** Tracks a buffer of the thread's query. The buffer discards no single objects. */
  public static BufferMemory growing(MemoryUse use) {
    return new BufferMemory(Reservation.current(), use, null);
  }

  /**
   * Tracks a buffer that also discards objects. The contents are counted again whenever the
   * reservation has doubled, and before a failure, so the buffer need not report removals.
   */
  public static BufferMemory recounting(MemoryUse use, Object contents) {
    return new BufferMemory(Reservation.current(), use, contents);
  }

  /**
   * Lets this object encode the elements of the buffer, if the encoding saves a quarter of their
   * memory.
   *
   * @param elements a live view of everything that the buffer retains
   * @param mayShareValues true if the elements are encoded only when the budget is exhausted,
   *     because decoded copies no longer share their parts
   */
  public BufferMemory encoding(
      List<? extends BufferedValue.Holder> elements, boolean mayShareValues) {
    encodable = elements;
    decodedBytesMax = mayShareValues ? Long.MAX_VALUE : reservation.decodedBytesMax();
    reservation.whenExhausted(this::encodeElements);
    return this;
  }

  private void encodeElements() {
    long remaining = isEncoding ? 0 : reservation.bytes() / 4 * 3;
    for (int i = 0; i < encodable.size() && remaining > 0; i++) {
      remaining -= encodable.get(i).buffered().encodedBytes(remaining);
    }
    if (remaining > 0) {
      isEncoding = true;
      counter = new SizeCounter();
      for (BufferedValue.Holder element : encodable) {
        QueryCancellation.check();
        element.buffered().encode();
      }
      bytesAtRecount = counter.count(encodable);
      reservation.add(bytesAtRecount - reservation.bytes(), use);
    }
  }

  /**
   * Reserves the memory of an object that the buffer has received. See {@link SizeCounter#count}.
   */
  public void retain(Object object) {
    if (reservation.isClosed()) {
      return;
    }
    if (counter == null) {
      counter = new SizeCounter();
    }
    if (isEncoding && object instanceof BufferedValue.Holder element) {
      element.buffered().encode();
    }
    add(HeapSize.SLOT + counter.count(object));
    if (reservation.bytes() > decodedBytesMax) {
      decodedBytesMax = Long.MAX_VALUE;
      encodeElements();
    }
  }

  /** Reserves a number of bytes, and checks for cancellation. */
  public void add(long bytes) {
    QueryCancellation.check();
    long growth = reservation.bytes() + bytes - bytesAtRecount;
    if (contents == null || growth < bytesAtRecount / 8) {
      reservation.add(bytes, use);
    } else if (growth > bytesAtRecount + RECOUNT_BYTES_MIN || !reservation.tryAdd(bytes)) {
      counter = new SizeCounter();
      bytesAtRecount = counter.count(contents);
      reservation.add(bytesAtRecount - reservation.bytes(), use);
    }
  }

  public long bytes() {
    return reservation.bytes();
  }

  /** Releases the memory after the buffer has discarded all objects. */
  public void clear() {
    counter = null;
    bytesAtRecount = 0;
    reservation.shrinkTo(0);
  }

  /** Releases the memory of a buffer that is no longer used. */
  public void close() {
    reservation.close();
  }

  /** Prevents a later encoding, which would free nothing while the caller retains the values. */
  public void stopEncoding() {
    reservation.whenExhausted(() -> {});
  }
}
