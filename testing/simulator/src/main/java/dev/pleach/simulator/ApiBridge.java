package dev.pleach.simulator;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.simulator.internal.hostile.HostileConnection;
import dev.pleach.simulator.internal.measurement.RunInfo;
import dev.pleach.simulator.internal.runtime.Incarnation;
import dev.pleach.simulator.internal.workload.DocumentHistoryGenerator;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives the internal packages of this module access to package-private members of the API classes.
 * Each method forwards to one member, which has the documentation.
 *
 * <p>This class is not part of the API. Applications must not use the class, and any release may
 * change or remove its methods.
 *
 * @hidden
 */
@InternalApi
@SuppressWarnings("exports")
public final class ApiBridge {
  private ApiBridge() {}

  public static Duration congestedUntil(SimulatedNetwork network) {
    return network.congestedUntil();
  }

  public static NetworkConditions network(CaseConditions conditions) {
    return conditions.network();
  }

  public static CaseResult caseResult(
      boolean converged, long endNanos, WireMeter meter, Gap gap, RunInfo runInfo) {
    return CaseResult.of(converged, endNanos, meter, gap, runInfo);
  }

  public static void load(
      SimulatedDisk disk, DocumentHistoryGenerator history, List<SignedBlock> blocks) {
    DocumentCase.load(disk, history, blocks);
  }

  public static boolean consumesFrames(HostileScript script) {
    return script.consumesFrames();
  }

  public static void runStep(HostileScript script, HostileConnection link) {
    script.runStep(link);
  }

  public static boolean violatesProtocol(HostileScript script) {
    return script.violatesProtocol();
  }

  public static PeerPorts withStore(PeerPorts ports, Store store) {
    return ports.withStore(store);
  }

  public static CommitResult commit(SimulatedDisk disk, Batch batch) {
    return disk.commit(batch);
  }

  public static Frontier heads(SimulatedDisk disk, DocumentId document) {
    return disk.heads(document);
  }

  public static Map<String, TreeMap<byte[], byte[]>> indexes(SimulatedDisk disk) {
    return disk.indexes();
  }

  public static void requireAvailable(SimulatedDisk disk) {
    disk.requireAvailable();
  }

  public static Map<Cid, SignedBlock> union(Iterable<SimulatedDisk> disks) {
    return SimulatedDisk.union(disks);
  }

  public static SigningKey generateKey(Entropy entropy) {
    return SimulatedKeys.generateKey(entropy);
  }

  public static SimulatedTransport transport(
      SimulatedNetwork network, PeerId self, Incarnation incarnation) {
    return network.transport(self, incarnation);
  }

  public static void fail(SimulatedWorld world, String host, Throwable uncaught) {
    world.fail(host, uncaught);
  }

  public static Scheduler.Cancellation afterInBackground(
      Timeline timeline, Duration delay, Runnable action) {
    return timeline.afterInBackground(delay, action);
  }

  public static Scheduler.Cancellation at(Timeline timeline, long timeNanos, Runnable action) {
    return timeline.at(timeNanos, action);
  }

  public static long uvarint(ByteBuffer in) {
    return WireMeter.uvarint(in);
  }
}
