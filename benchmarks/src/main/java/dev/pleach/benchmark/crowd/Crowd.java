package dev.pleach.benchmark.crowd;

import dev.pleach.docdb.Invite;
import dev.pleach.port.PeerAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Simulates the devices that connect to the measured node, write and leave. Each device occupies a
 * slot that belongs to one database. The methods block. Thread-safe.
 */
final class Crowd implements AutoCloseable {
  /** The maximum number of slots that are tried to find a free slot. */
  private static final int TRIES_MAX = 100;

  private final CrowdOptions options;
  private final PeerAddress node;
  private final SharedSockets sockets;
  private final Consumer<String> faults;
  private final ScheduledThreadPoolExecutor engines =
      new ScheduledThreadPoolExecutor(2, Workers.named("crowd-engine"));
  private final List<Seat> seats;

  Crowd(CrowdOptions options, PeerAddress node, SharedSockets sockets, Consumer<String> faults) {
    this.options = options;
    this.node = node;
    this.sockets = sockets;
    this.faults = faults;
    this.seats =
        IntStream.range(0, options.devices()).mapToObj(i -> new Seat(i % options.inUse())).toList();
    engines.setRemoveOnCancelPolicy(true);
  }

  /** A slot for one connected device. When the device leaves, another device takes the slot. */
  private final class Seat {
    private final int database;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile Optional<Phone> phone = Optional.empty();
    private Optional<Phone.Disk> away = Optional.empty();

    Seat(int database) {
      this.database = database;
    }

    void take(Phone.Disk disk) {
      Invite invite = new Invite(CrowdData.id(database), List.of(node));
      Phone next = new Phone(disk, invite, sockets.ofOneDevice(), engines, faults);
      phone = Optional.of(next);
      next.awaitInSync();
    }
  }

  /** Receives the start and end of a measured interval, as values of {@link System#nanoTime}. */
  interface Clock {
    void took(long fromNanos, long toNanos);
  }

  /** Connects the first device of a slot and waits until the device is in sync. */
  void arrive(int seat, Clock clock) {
    long begun = System.nanoTime();
    seats.get(seat).take(Phone.Disk.empty());
    clock.took(begun, System.nanoTime());
  }

  /**
   * Replaces one device. The next device is new, or, half of the time, the device that left the
   * slot before.
   */
  void replaceOne(Clock clock) {
    inFreeSeat(
        this::anySeat,
        seat -> {
          boolean isBack = ThreadLocalRandom.current().nextBoolean();
          Phone.Disk next = seat.away.filter(disk -> isBack).orElseGet(Phone.Disk::empty);
          seat.away = seat.phone.map(Phone::disk);
          seat.phone.ifPresent(Phone::close);
          long begun = System.nanoTime();
          seat.take(next);
          clock.took(begun, System.nanoTime());
        });
  }

  /**
   * Inserts a document on one device. If another device of the same database is free, measures the
   * time until that device receives the document.
   *
   * @param acknowledged receives the number of the database once the node has acknowledged the
   *     write
   */
  void write(String id, Clock clock, IntConsumer acknowledged) {
    inFreeSeat(
        this::anySeat,
        seat -> {
          Phone writer = seat.phone.orElseThrow();
          boolean isSeen =
              inFreeSeat(
                  () -> seatOf(seat.database),
                  other -> {
                    CompletableFuture<Long> come = other.phone.orElseThrow().expect(id);
                    try {
                      long begun = System.nanoTime();
                      writer.awaitNode(writer.insert(id));
                      acknowledged.accept(seat.database);
                      clock.took(begun, Phone.await(come));
                    } finally {
                      come.cancel(false);
                    }
                  });
          if (!isSeen) {
            writer.awaitNode(writer.insert(id));
            acknowledged.accept(seat.database);
          }
        });
  }

  private Seat anySeat() {
    return seats.get(ThreadLocalRandom.current().nextInt(seats.size()));
  }

  private Seat seatOf(int database) {
    int count = (seats.size() - 1 - database) / options.inUse() + 1;
    return seats.get(database + options.inUse() * ThreadLocalRandom.current().nextInt(count));
  }

  /** Runs a task with exclusive use of a slot. Returns false if no slot was free. */
  private boolean inFreeSeat(Supplier<Seat> draw, Consumer<Seat> task) {
    for (int i = 0; i < TRIES_MAX; i++) {
      Seat seat = draw.get();
      if (seat.isBusy.compareAndSet(false, true)) {
        try {
          task.accept(seat);
          return true;
        } finally {
          seat.isBusy.set(false);
        }
      }
    }
    return false;
  }

  long connected() {
    return seats.stream().filter(seat -> seat.phone.filter(Phone::isConnected).isPresent()).count();
  }

  /** Waits until the device in a slot is in sync with the node. */
  void awaitInSync(int seat) {
    seats.get(seat).phone.orElseThrow().awaitInSync();
  }

  /** Stops the engines of all devices at once. The devices have only in-memory state. */
  @Override
  public void close() {
    engines.shutdownNow();
  }
}
