package dev.pleach.simulator;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Measures how much of an engine's capacity remains for an honest peer while hostile peers flood
 * the engine.
 *
 * <p>A real engine with an empty disk syncs with an engine that has a collection, over a simulated
 * network with a round trip of 1 ms. Meanwhile, hostile peers run a {@link HostileScript} as fast
 * as back-pressure allows, and redial whenever they are disconnected. Computation consumes virtual
 * time only on the receiving engine (see {@link BusyLane}).
 */
final class FloodCase {
  private static final Duration LEAD = Duration.ofMillis(100);
  private static final Duration LOOK_EVERY = Duration.ofMillis(50);
  private static final Duration MEET_MAX = Duration.ofMinutes(2);

  private final int flooders;
  private final EnginePeer.Setting setting;
  private final SimulatedDisk full = SimulatedDisk.empty();

  /**
   * The measurements of one sync.
   *
   * @param nanos the time until all blocks were stored
   * @param turns the number of script steps that the flooding peers ran during the sync
   * @param pendingBytes the largest observed size of the blocks that waited for missing parents
   */
  record Round(long nanos, long turns, long pendingBytes) {}

  /** Measures the duration of an engine's work. */
  interface Labour extends LongSupplier {
    /** Returns the work done so far, in nanoseconds. */
    @Override
    long getAsLong();

    /** Records the start of an engine task. */
    default void task() {}

    /** Returns a view of the store whose operations are included in the measured work. */
    default Store of(Store store) {
      return store;
    }
  }

  /**
   * Builds the collection of the honest peer.
   *
   * @param documents the number of documents
   * @param blocks the number of blocks in each document
   * @param flooders the number of hostile peers
   */
  FloodCase(int documents, int blocks, int flooders) {
    this.flooders = flooders;
    setting = EnginePeer.Setting.of(documents);
    SeededRandom chance = SeededRandom.of(2);
    List<SigningKey> keys = DocumentHistory.drawAuthors(3, chance.split("authors"));
    for (int i = 0; i < documents; i++) {
      DocumentHistory history = new DocumentHistory(setting.document(i), keys, chance.split(i));
      DocumentCase.load(full, history, history.grow(blocks, List.of(0, 1, 2)));
    }
  }

  /**
   * Polls the measured engine and records the largest size of the blocks that wait for missing
   * parents.
   */
  private static final class Pending {
    private final SimulatedWorld world;
    private final BusyPeer receiver;
    private long bytes;

    Pending(SimulatedWorld world, BusyPeer receiver) {
      this.world = world;
      this.receiver = receiver;
    }

    void look() {
      var unused =
          receiver
              .engine()
              .replica()
              .status()
              .thenAccept(status -> bytes = Math.max(bytes, status.pendingBytes()));
      world.timeline().after(LOOK_EVERY, this::look);
    }
  }

  /**
   * Syncs the two engines, with flooding peers if a script is given.
   *
   * @param labour measures the work of the receiving engine
   */
  Round meet(long seed, Optional<HostileScript> script, Labour labour) {
    NetworkConditions wire =
        NetworkConditions.ideal(Duration.ofMillis(1))
            .withWindowBytes(NetworkConditions.WINDOW_BYTES_DEFAULT);
    SimulatedWorld world = new SimulatedWorld(seed, wire);
    SimulatedHost honest = world.host("honest", setting.engine(), full.copy());
    honest.start();
    BusyPeer receiver = new BusyPeer(world, "receiver", setting, SimulatedDisk.empty(), labour);
    Pending pending = new Pending(world, receiver);
    List<Flooder> others = new ArrayList<>();
    for (int i = 0; i < flooders && script.isPresent(); i++) {
      others.add(new Flooder(world, setting, script.get(), receiver.id(), i));
    }
    world.runFor(LEAD);
    long began = world.timeline().nanos();
    long before = others.stream().mapToLong(Flooder::turns).sum();
    pending.look();
    receiver.engine().follow(honest.address());
    if (!world.runUntil(() -> receiver.hasAllOf(full), MEET_MAX)) {
      throw new IllegalStateException(
          "the sync did not complete within " + MEET_MAX + ": " + script);
    }
    long turns = others.stream().mapToLong(Flooder::turns).sum() - before;
    return new Round(world.timeline().nanos() - began, turns, pending.bytes);
  }
}
