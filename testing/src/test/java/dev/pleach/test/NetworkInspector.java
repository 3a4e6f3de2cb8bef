package dev.pleach.test;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Batch;
import dev.pleach.simulator.SimulatedDisk;
import java.util.List;
import java.util.function.BiConsumer;

/** Gives the model-based tester access to the disks, keys and folders of a network. */
public final class NetworkInspector {
  private NetworkInspector() {}

  /** Sets the listener that receives each batch that becomes durable on any device. */
  public static void onCommit(TestNetwork network, BiConsumer<SimulatedDisk, Batch> listener) {
    network.environment().onCommit(listener);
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
}
