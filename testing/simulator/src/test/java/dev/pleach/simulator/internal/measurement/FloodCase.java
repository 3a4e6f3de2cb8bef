package dev.pleach.simulator.internal.measurement;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Store;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.HostileScript;
import dev.pleach.simulator.NetworkConditions;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.SimulatedHost;
import dev.pleach.simulator.SimulatedWorld;
import dev.pleach.simulator.internal.hostile.Flooder;
import dev.pleach.simulator.internal.workload.DocumentHistoryGenerator;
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
 * time only on the receiving engine (see {@link WorkTimedScheduler}).
 */
public final class FloodCase {
  private static final Duration FLOOD_HEAD_START = Duration.ofMillis(100);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(2);

  private final int flooders;
  private final EnginePeer.Setting setting;
  private final SimulatedDisk sourceDisk = SimulatedDisk.empty();

  /**
   * The measurements of one sync.
   *
   * @param nanos the time until all blocks were stored
   * @param scriptSteps the number of script steps that the flooding peers ran during the sync
   * @param pendingBytes the largest observed size of the blocks that waited for missing parents
   */
  public record Result(long nanos, long scriptSteps, long pendingBytes) {}

  /** Measures the duration of an engine's work. */
  public interface WorkMeter extends LongSupplier {
    /** Returns the work done so far, in nanoseconds. */
    @Override
    long getAsLong();

    /** Records the start of an engine task. */
    default void onTaskStart() {}

    /** Returns a view of the store whose operations are included in the measured work. */
    default Store wrap(Store store) {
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
  public FloodCase(int documents, int blocks, int flooders) {
    this.flooders = flooders;
    setting = EnginePeer.Setting.of(documents);
    SeededRandom random = SeededRandom.of(2);
    List<SigningKey> keys = DocumentHistoryGenerator.generateAuthorKeys(3, random.split("authors"));
    for (int i = 0; i < documents; i++) {
      DocumentHistoryGenerator history =
          new DocumentHistoryGenerator(setting.document(i), keys, random.split(i));
      ApiBridge.load(sourceDisk, history, history.appendBlocks(blocks, List.of(0, 1, 2)));
    }
  }

  /**
   * Polls the measured engine and records the largest size of the blocks that wait for missing
   * parents.
   */
  private static final class PendingBytesMonitor {
    private final SimulatedWorld world;
    private final WorkTimedPeer receiver;
    private long bytes;

    PendingBytesMonitor(SimulatedWorld world, WorkTimedPeer receiver) {
      this.world = world;
      this.receiver = receiver;
    }

    void poll() {
      var _ =
          receiver
              .engine()
              .replica()
              .status()
              .thenAccept(status -> bytes = Math.max(bytes, status.pendingBytes()));
      world.timeline().after(POLL_INTERVAL, this::poll);
    }
  }

  /**
   * Syncs the two engines, with flooding peers if a script is given.
   *
   * @param workMeter measures the work of the receiving engine
   */
  public Result run(long seed, Optional<HostileScript> script, WorkMeter workMeter) {
    NetworkConditions conditions =
        NetworkConditions.ideal(Duration.ofMillis(1))
            .withWindowBytes(NetworkConditions.WINDOW_BYTES_DEFAULT);
    SimulatedWorld world = new SimulatedWorld(seed, conditions);
    SimulatedHost honest = world.host("honest", setting.engine(), sourceDisk.copy());
    honest.start();
    WorkTimedPeer receiver =
        new WorkTimedPeer(world, "receiver", setting, SimulatedDisk.empty(), workMeter);
    PendingBytesMonitor pending = new PendingBytesMonitor(world, receiver);
    List<Flooder> floodingPeers = new ArrayList<>();
    for (int i = 0; i < flooders && script.isPresent(); i++) {
      floodingPeers.add(new Flooder(world, setting, script.get(), receiver.id(), i));
    }
    world.runFor(FLOOD_HEAD_START);
    long startNanos = world.timeline().nanos();
    long stepsBefore = floodingPeers.stream().mapToLong(Flooder::steps).sum();
    pending.poll();
    receiver.engine().follow(honest.address());
    if (!world.runUntil(() -> receiver.hasAllBlocksOf(sourceDisk), SYNC_TIMEOUT)) {
      throw new IllegalStateException(
          "the sync did not complete within " + SYNC_TIMEOUT + ": " + script);
    }
    long scriptSteps = floodingPeers.stream().mapToLong(Flooder::steps).sum() - stepsBefore;
    return new Result(world.timeline().nanos() - startNanos, scriptSteps, pending.bytes);
  }
}
