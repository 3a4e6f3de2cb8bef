package dev.pleach.test;

import dev.pleach.port.PeerId;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.simulator.NetworkConditions;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.Timeline;
import dev.pleach.simulator.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Decides which devices can reach each other, and connects those devices. Not thread-safe. */
final class Links {
  private static final Duration REDIAL_DELAY = Duration.ofSeconds(1);

  private final Timeline timeline;
  private final SimulatedNetwork network;
  private final List<TestDevice> devices = new ArrayList<>();
  private boolean areAllDisconnected;

  /** The devices in the groups of the current partitions. A new device is in no group. */
  private final List<TestDevice> partitioned = new ArrayList<>();

  Links(Timeline timeline, SimulatedNetwork network) {
    this.timeline = timeline;
    this.network = network;
  }

  List<TestDevice> devices() {
    return List.copyOf(devices);
  }

  void add(TestDevice device) {
    (areAllDisconnected ? devices : partitioned).forEach(other -> disconnect(device, other));
    devices.add(device);
  }

  void partition(List<TestDevice> group) {
    partitioned.addAll(group);
    forEachPair(
        (one, other) -> {
          if (group.contains(one) != group.contains(other)) {
            disconnect(one, other);
          }
        });
  }

  void disconnectAll() {
    areAllDisconnected = true;
    forEachPair(this::disconnect);
  }

  void heal() {
    areAllDisconnected = false;
    partitioned.clear();
    network.heal();
    connectReachable();
  }

  boolean canReach(TestDevice one, TestDevice other) {
    return !network.isSeparated(one.peerId(), other.peerId());
  }

  /** Returns the other running devices that a device can reach. */
  List<TestDevice> reachableFrom(TestDevice device) {
    return devices.stream()
        .filter(other -> !other.equals(device) && other.isRunning() && canReach(device, other))
        .toList();
  }

  void disconnect(TestDevice one, TestDevice other) {
    network.cut(one.peerId(), other.peerId());
    network.separate(one.peerId(), other.peerId());
  }

  /** Lets two devices reach each other while {@code settle} runs. */
  void connectDuring(TestDevice one, TestDevice other, Consumer<BooleanSupplier> settle) {
    if (one.equals(other)) {
      throw new IllegalArgumentException(one + " cannot meet itself; pass two different devices");
    }
    one.requireRunning();
    other.requireRunning();
    boolean wasReachable = canReach(one, other);
    network.heal(one.peerId(), other.peerId());
    try {
      settle.accept(() -> false);
    } finally {
      if (!wasReachable) {
        disconnect(one, other);
      }
    }
  }

  /** Lets two devices exchange a number of frames, and then breaks their connection. */
  void connectForFrames(
      TestDevice one, TestDevice other, int frames, Consumer<BooleanSupplier> settle) {
    connectDuring(
        one,
        other,
        _ -> {
          Set<PeerId> pair = Set.of(one.peerId(), other.peerId());
          long[] sent = {0};
          long[] bytes = {0};
          network.loseIf(
              (from, to, frame) -> {
                if (!pair.contains(from) || !pair.contains(to)) {
                  return false;
                }
                boolean isLost = ++sent[0] > frames;
                bytes[0] += isLost ? 0 : Traffic.bytesOf(frame.length);
                return isLost;
              });
          try {
            settle.accept(() -> sent[0] > frames);
            NetworkConditions conditions = network.conditions();
            Duration sending = Duration.ofSeconds(bytes[0]).dividedBy(conditions.bytesPerSecond());
            timeline.runFor(sending.plus(conditions.latency()).plus(conditions.jitter()));
          } finally {
            network.loseIf((_, _, _) -> false);
          }
          network.cut(one.peerId(), other.peerId());
          timeline.after(REDIAL_DELAY, () -> connect(one, other));
        });
  }

  /**
   * Connects each pair of running devices that can reach each other, as discovery on a LAN does.
   */
  void connectReachable() {
    forEachPair(this::connect);
  }

  private void connect(TestDevice one, TestDevice other) {
    if (one.isRunning()
        && other.isRunning()
        && canReach(one, other)
        && !network.isConnected(one.peerId(), other.peerId())) {
      Duration start = timeline.elapsed();
      Stages.onEnd(
          one.dial(other),
          (_, failure) -> {
            // A dial that takes no time has found an existing connection, which the other
            // device may have closed already in a restart.
            if (failure != null || timeline.elapsed().equals(start)) {
              timeline.after(REDIAL_DELAY, () -> connect(one, other));
            }
          });
    }
  }

  private void forEachPair(BiConsumer<TestDevice, TestDevice> action) {
    for (int i = 0; i < devices.size(); i++) {
      for (TestDevice other : devices.subList(i + 1, devices.size())) {
        action.accept(devices.get(i), other);
      }
    }
  }

  void resetConditions() {
    setLoss(0);
    setBandwidth(NetworkConditions.UNLIMITED);
    setDelay(Duration.ofMillis(5), Duration.ofMillis(10));
  }

  void setLoss(double probability) {
    network.setConditions(network.conditions().withLoss(probability));
  }

  void setBandwidth(long bytesPerSecond) {
    network.setConditions(network.conditions().withBytesPerSecond(bytesPerSecond));
  }

  void setDelay(Duration latency, Duration jitter) {
    network.setConditions(network.conditions().withLatency(latency, jitter));
  }
}
