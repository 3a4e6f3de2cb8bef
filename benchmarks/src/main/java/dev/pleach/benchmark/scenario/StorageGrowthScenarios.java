package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.scenario.GrowthMeter.Growth;
import dev.pleach.benchmark.support.Device;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.replica.StorageSync;
import java.nio.file.Files;
import java.util.List;

/**
 * Measures how sync through a remote storage scales with the number of commits. The devices never
 * connect to each other.
 */
final class StorageGrowthScenarios {
  private static final int EDITS_EACH = 9;
  private static final int CHANGES = 10;

  private StorageGrowthScenarios() {}

  static void commits(int size, GrowthMeter meter) throws Exception {
    int documents = size / (1 + EDITS_EACH);
    String storage = "folder:" + Files.createDirectory(meter.newFolder());
    try (Device device = Device.offline(meter.newFolder())) {
      Invite invite = new Invite(ApiBridge.createDatabase(device.pleach()).id(), List.of());
      Collection notes =
          device.pleach().database(invite.database()).createCollection(DataGrowthScenarios.NOTES);
      DataGrowthScenarios.insert(notes, 0, documents);
      DataGrowthScenarios.edit(notes, documents * EDITS_EACH, i -> i % documents);
      StorageSync sync = device.pleach().syncThrough(storage);
      meter.measureOnce(
          "write all", Growth.WITH_SIZE, () -> sync.sync().toCompletableFuture().join());
      meter.measureOnNewDevice(
          "a device reads all",
          Growth.WITH_SIZE,
          () -> Device.offline(meter.newFolder()),
          other -> read(storage, invite, other, notes));
      Device other = Device.offline(meter.newFolder());
      read(storage, invite, other, notes);
      other.close();
      meter.measure(
          "a device comes back after ten changes",
          Growth.NONE,
          () -> {
            meter.untimed(() -> DataGrowthScenarios.edit(notes, CHANGES, _ -> documents - 1));
            meter.untimed(() -> sync.sync().toCompletableFuture().join());
            other.start();
            read(storage, invite, other, notes);
            meter.untimed(other::close);
          });
    }
  }

  /** Waits until a device has all notes, including the latest version of the last note. */
  private static void read(String storage, Invite invite, Device device, Collection notes)
      throws InterruptedException {
    int count = (int) notes.estimatedDocumentCount();
    Document last = notes.findById(count - 1).orElseThrow();
    device.pleach().syncThrough(storage);
    Collection deviceNotes = DataGrowthScenarios.join(device, invite);
    Device.await(() -> deviceNotes.estimatedDocumentCount() == count);
    Device.await(() -> deviceNotes.findById(count - 1).orElseThrow().equals(last));
  }
}
