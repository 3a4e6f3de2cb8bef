package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.FaultCause;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ReplicaStatus;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Polls the status of all engines once per second, and records the peers that are reported as
 * misbehaving and the size of the pending blocks.
 */
final class MisbehaviourMonitor {
  private final SimulatedWorld world;
  private final Map<PeerId, Set<FaultCause>> causes = new HashMap<>();
  private long pendingBytes;

  private MisbehaviourMonitor(SimulatedWorld world) {
    this.world = world;
  }

  static MisbehaviourMonitor start(SimulatedWorld world) {
    MisbehaviourMonitor monitor = new MisbehaviourMonitor(world);
    monitor.poll();
    return monitor;
  }

  private void poll() {
    for (SimulatedHost host : world.hosts()) {
      if (host.isUp()) {
        CompletionStage<?> recorded =
            ((EnginePeer) host.peer()).replica().status().thenAccept(this::recordStatus);
        assertThat(recorded).isNotNull();
      }
    }
    world.timeline().after(Duration.ofSeconds(1), this::poll);
  }

  private void recordStatus(ReplicaStatus status) {
    pendingBytes = Math.max(pendingBytes, status.pendingBytes());
    status
        .offenders()
        .forEach(
            offender ->
                causes
                    .computeIfAbsent(offender.peer(), any -> EnumSet.noneOf(FaultCause.class))
                    .addAll(offender.causes().keySet()));
  }

  /** Returns the peers that were reported as misbehaving, with the causes. */
  Map<PeerId, Set<FaultCause>> causes() {
    return causes;
  }

  /** Returns the largest size of pending blocks on any one peer at any one time, in bytes. */
  long pendingBytes() {
    return pendingBytes;
  }
}
