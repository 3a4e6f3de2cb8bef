package dev.pleach.test.removal;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.port.Batch;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import dev.pleach.test.model.AttachmentCopies;
import dev.pleach.test.model.FolderReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records what the users have stored, and finds the copies on the disks and in the folder. */
final class Ledger {
  private final Simulation simulation;
  private final List<Item> all = new ArrayList<>();

  /** The items that must have a copy. A removed photo and a reported loss are omitted. */
  private final Set<Item> required = new LinkedHashSet<>();

  /** The items of which a copy was on a device that a user has wiped. */
  private final Set<Item> onWipedDevice = new HashSet<>();

  /** The devices with a copy of each item at the last check, without the host. */
  private final Map<Item, List<Device>> holders = new HashMap<>();

  /** Caches {@code isLocal} by root chunk, because each call hashes the whole chunk. */
  private final Map<SimulatedDisk, Map<Digest, Boolean>> localChunks = new HashMap<>();

  private final Map<String, ScopeMembership> scopes = new HashMap<>();

  Ledger(Simulation simulation) {
    this.simulation = simulation;
  }

  void addCollection(String name, ScopeMembership scope) {
    scopes.put(name, scope);
  }

  void add(Item item) {
    all.add(item);
    required.add(item);
  }

  /** Records that no copy of an item is required any more. */
  void release(Item item) {
    required.remove(item);
  }

  <T extends Item> List<T> required(Class<T> type) {
    return required.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Checks that each required item has a copy, and logs the items whose holders have changed. */
  void checkCopies() {
    Map<List<Device>, List<String>> changes = new LinkedHashMap<>();
    for (Item item : List.copyOf(required)) {
      List<Device> now =
          simulation.devices.stream().filter(device -> isOn(device.simulated, item)).toList();
      List<Device> before = holders.getOrDefault(item, List.of());
      holders.put(item, now);
      if (!before.isEmpty() && !before.equals(now)) {
        changes.computeIfAbsent(now, any -> new ArrayList<>()).add(item.name());
      }
      if (now.isEmpty() && !isOnHostOrInFolder(item)) {
        release(item);
        simulation.fail(
            Law.LAST_COPY_STAYS, "the last copy of " + item + " was deleted from " + before);
      }
    }
    changes.forEach((devices, names) -> simulation.log("    " + names + " are on " + devices));
  }

  /** Checks that a device stores no item, including the photos that a user has removed. */
  void checkNothingRemains(Device device) {
    List<Item> remaining = all.stream().filter(item -> isOn(device.simulated, item)).toList();
    if (!remaining.isEmpty()) {
      simulation.fail(
          Law.DELETION_LEAVES_NOTHING,
          device + " has deleted the database, but stores " + remaining);
    }
  }

  /** Returns the required items that only one device stores. */
  List<Item> lastCopiesOn(Device device) {
    return itemsOnlyOn(device, simulation.devices);
  }

  /**
   * Like {@link #lastCopiesOn}, but ignores the copies on devices with a pending removal. Such a
   * device may already have the receipt for one collection, and only wait for another collection.
   */
  List<Item> lastKeptCopiesOn(Device device) {
    return itemsOnlyOn(
        device,
        simulation.devices.stream()
            .filter(one -> one.pleach().pendingRemovals().isEmpty())
            .toList());
  }

  private List<Item> itemsOnlyOn(Device device, List<Device> others) {
    return required.stream()
        .filter(item -> isOn(device.simulated, item))
        .filter(
            item ->
                others.stream()
                    .noneMatch(other -> !other.equals(device) && isOn(other.simulated, item)))
        .filter(item -> !isOnHostOrInFolder(item))
        .toList();
  }

  void beforeWipe(Device device) {
    all.stream().filter(item -> isOn(device.simulated, item)).forEach(onWipedDevice::add);
  }

  /** Returns true if the status of an item may rely on a device that no longer exists. */
  boolean wasOnWipedDevice(Item item) {
    return onWipedDevice.contains(item);
  }

  boolean isOn(TestDevice device, Item item) {
    SimulatedDisk disk = NetworkInspector.disk(device);
    if (item instanceof Item.Write write) {
      return disk.blocks().containsKey(write.commit());
    }
    Attachment photo = ((Item.Photo) item).attachment();
    return localChunks
        .computeIfAbsent(disk, any -> new HashMap<>())
        .computeIfAbsent(
            ApiBridge.chunk(photo), any -> device.pleach().attachments().isLocal(photo));
  }

  /** Invalidates the cached results for the chunks that a batch has stored or deleted. */
  void onCommit(SimulatedDisk disk, Batch batch) {
    Map<Digest, Boolean> cached = localChunks.computeIfAbsent(disk, any -> new HashMap<>());
    batch.indexRows().stream()
        .filter(row -> row.index().equals("chunk"))
        .forEach(row -> cached.remove(Digest.of(row.key())));
  }

  private boolean isOnHostOrInFolder(Item item) {
    return simulation.host.filter(host -> isOn(host, item) || isHosted(host, item)).isPresent()
        || (simulation.usesFolder && isInFolder(item));
  }

  private static boolean isHosted(TestDevice host, Item item) {
    return item instanceof Item.Photo photo && AttachmentCopies.isHosted(host, photo.attachment());
  }

  private boolean isInFolder(Item item) {
    List<byte[]> files = NetworkInspector.files(simulation.network, Simulation.FOLDER);
    return item instanceof Item.Write write
        ? FolderReader.blocksOf(files, scopes.get(write.collection())).stream()
            .anyMatch(block -> block.cid().equals(write.commit()))
        : AttachmentCopies.isInFolder(files, ((Item.Photo) item).attachment());
  }
}
