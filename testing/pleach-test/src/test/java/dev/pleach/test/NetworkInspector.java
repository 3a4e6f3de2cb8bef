package dev.pleach.test;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Batch;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.Thresholds;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.simulator.SimulatedDisk;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.BiConsumer;

/** Gives the model-based tester access to the disks, keys and folders of a network. */
public final class NetworkInspector {
  private NetworkInspector() {}

  /** Sets the listener that receives each batch that becomes durable on any device. */
  public static void onCommit(TestNetwork network, BiConsumer<SimulatedDisk, Batch> listener) {
    network.environment().onCommit(listener);
  }

  /** Gives each device that starts or restarts from now on {@link Thresholds#SMALL}. */
  public static void useSmallThresholds(TestNetwork network) {
    network.environment().setThresholds(Thresholds.SMALL);
  }

  /**
   * Makes a device's store write its next batch with blocks or rows, and then throw a {@code
   * StoreException} once. The failure stays scheduled over restarts, until {@link
   * TestNetwork#recover}.
   */
  public static void failAfterNextWrite(TestDevice device) {
    device.failAfterNextWrite();
  }

  /** Cancels {@link #failAfterNextWrite}. Returns true if the failure was still scheduled. */
  public static boolean cancelFailureAfterWrite(TestDevice device) {
    return device.cancelFailureAfterWrite();
  }

  /** Returns true if {@link #failAfterNextWrite} has caused an exception. */
  public static boolean isInDoubtCommit(Throwable thrown) {
    return Environment.hasCause(thrown, InDoubtCommitException.class);
  }

  /** Lets two devices reach each other, and leaves all other partitions as they are. */
  public static void connect(TestNetwork network, TestDevice one, TestDevice other) {
    network.environment().network().heal(one.peerId(), other.peerId());
    network.environment().links().connectReachable();
  }

  /**
   * Restores a snapshot from another network. The networks must have the same seed and the devices
   * the same name, so that the devices have the same peer key.
   */
  public static void restoreFromOtherNetwork(TestDevice device, DeviceSnapshot snapshot) {
    device.restore(new DeviceSnapshot(device, snapshot.copyDisk(), snapshot.authorKey()));
  }

  public static SimulatedDisk disk(TestDevice device) {
    return device.disk();
  }

  public static SigningKey peerKey(TestDevice device) {
    return device.keys().peerKey();
  }

  public static AuthorId author(TestDevice device) {
    return AuthorId.of(device.keys().authorKey().publicKey());
  }

  /** Returns the records and content objects of a folder. */
  public static List<byte[]> files(TestNetwork network, String address) {
    return network.environment().folder(address).files();
  }

  /** Empties the document cache of a replica, without a task and without advancing the time. */
  public static void emptyCache(Replica replica) {
    ((DocumentCache) field(field(replica, "engine"), "documents")).evictAll();
  }

  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
