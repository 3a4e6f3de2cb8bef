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
  private final List<Slot> slots;

  Crowd(CrowdOptions options, PeerAddress node, SharedSockets sockets, Consumer<String> faults) {
    this.options = options;
    this.node = node;
    this.sockets = sockets;
    this.faults = faults;
    this.slots =
        IntStream.range(0, options.devices()).mapToObj(i -> new Slot(i % options.inUse())).toList();
    engines.setRemoveOnCancelPolicy(true);
  }

  /** A slot for one connected device. When the device leaves, another device takes the slot. */
  private final class Slot {
    private final int database;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile Optional<SimulatedPhone> phone = Optional.empty();
    private Optional<SimulatedPhone.Disk> previousDisk = Optional.empty();

    Slot(int database) {
      this.database = database;
    }

    void connectDevice(SimulatedPhone.Disk disk) {
      Invite invite = new Invite(CrowdData.id(database), List.of(node));
      SimulatedPhone next =
          new SimulatedPhone(
              disk, pleach -> pleach.join(invite), sockets.forDevice(), engines, faults);
      phone = Optional.of(next);
      next.awaitInSync();
    }
  }

  /** Receives the start and end of a measured interval, as values of {@link System#nanoTime}. */
  interface IntervalListener {
    void onInterval(long fromNanos, long toNanos);
  }

  /** Connects the first device of a slot and waits until the device is in sync. */
  void connectFirstDevice(int slot, IntervalListener listener) {
    long startNanos = System.nanoTime();
    slots.get(slot).connectDevice(SimulatedPhone.Disk.empty());
    listener.onInterval(startNanos, System.nanoTime());
  }

  /**
   * Replaces one device. The next device is new, or, half of the time, the device that left the
   * slot before.
   */
  void replaceOne(IntervalListener listener) {
    inFreeSlot(
        this::randomSlot,
        slot -> {
          boolean isReturning = ThreadLocalRandom.current().nextBoolean();
          SimulatedPhone.Disk next =
              slot.previousDisk.filter(_ -> isReturning).orElseGet(SimulatedPhone.Disk::empty);
          slot.previousDisk = slot.phone.map(SimulatedPhone::disk);
          slot.phone.ifPresent(SimulatedPhone::close);
          long startNanos = System.nanoTime();
          slot.connectDevice(next);
          listener.onInterval(startNanos, System.nanoTime());
        });
  }

  /**
   * Inserts a document on one device. If another device of the same database is free, measures the
   * time until that device receives the document.
   *
   * @param acknowledged receives the number of the database once the node has acknowledged the
   *     write
   */
  void write(String id, IntervalListener listener, IntConsumer acknowledged) {
    inFreeSlot(
        this::randomSlot,
        slot -> {
          SimulatedPhone writer = slot.phone.orElseThrow();
          boolean wasMeasured =
              inFreeSlot(
                  () -> randomSlotOf(slot.database),
                  other -> {
                    CompletableFuture<Long> arrival = other.phone.orElseThrow().expectDocument(id);
                    try {
                      long startNanos = System.nanoTime();
                      writer.awaitAcknowledgement(writer.insert(CrowdData.document(id)));
                      acknowledged.accept(slot.database);
                      listener.onInterval(startNanos, SimulatedPhone.await(arrival));
                    } finally {
                      arrival.cancel(false);
                    }
                  });
          if (!wasMeasured) {
            writer.awaitAcknowledgement(writer.insert(CrowdData.document(id)));
            acknowledged.accept(slot.database);
          }
        });
  }

  private Slot randomSlot() {
    return slots.get(ThreadLocalRandom.current().nextInt(slots.size()));
  }

  private Slot randomSlotOf(int database) {
    int count = (slots.size() - 1 - database) / options.inUse() + 1;
    return slots.get(database + options.inUse() * ThreadLocalRandom.current().nextInt(count));
  }

  /** Runs a task with exclusive use of a slot. Returns false if no slot was free. */
  private boolean inFreeSlot(Supplier<Slot> slotSupplier, Consumer<Slot> task) {
    for (int i = 0; i < TRIES_MAX; i++) {
      Slot slot = slotSupplier.get();
      if (slot.isBusy.compareAndSet(false, true)) {
        try {
          task.accept(slot);
          return true;
        } finally {
          slot.isBusy.set(false);
        }
      }
    }
    return false;
  }

  long connectedCount() {
    return slots.stream()
        .filter(slot -> slot.phone.filter(SimulatedPhone::isConnected).isPresent())
        .count();
  }

  /** Waits until the device in a slot is in sync with the node. */
  void awaitInSync(int slot) {
    slots.get(slot).phone.orElseThrow().awaitInSync();
  }

  /** Stops the engines of all devices at once. The devices have only in-memory state. */
  @Override
  public void close() {
    engines.shutdownNow();
  }
}
