package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.port.Batch;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.internal.storage.DiskContents;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Records each original block and each purge record that any device stores, and decrypts them. */
final class BlockRecorder {
  private final TestNetwork network;
  private final Map<Cid, Block> originals = new LinkedHashMap<>();
  private final Map<Cid, Duration> times = new HashMap<>();
  private final Map<Cid, Block> decrypted = new HashMap<>();
  private final List<Block> memberEntries = new ArrayList<>();
  private final Map<DocumentId, List<PurgeRecord>> recordsByTarget = new LinkedHashMap<>();
  private final Map<Cid, PurgeRecord> records = new HashMap<>();
  private final List<Block> order = new ArrayList<>();
  private final Map<Cid, Integer> positions = new HashMap<>();

  /** For each block, the devices that have stored the block, in the order of arrival. */
  private final Map<Cid, Set<String>> arrivals = new HashMap<>();

  private final Map<String, Keyring> keyrings = new HashMap<>();
  private final Map<SimulatedDisk, Set<Cid>> stubs = new HashMap<>();
  private Optional<MemberLog> members = Optional.empty();
  private boolean hasRestoredOriginal;

  BlockRecorder(TestNetwork network) {
    this.network = network;
  }

  void start(Runnable afterCommit) {
    NetworkInspector.onCommit(
        network,
        (disk, batch) -> {
          record(disk, batch);
          afterCommit.run();
        });
  }

  void setDatabase(DatabaseId database) {
    members = Optional.of(new MemberLog(database));
  }

  private void record(SimulatedDisk disk, Batch batch) {
    Set<Cid> stubsOfDisk = stubs.computeIfAbsent(disk, any -> new HashSet<>());
    batch.indexRows().stream()
        .filter(row -> row.value().isEmpty())
        .flatMap(row -> StoredMarks.stubCid(row).stream())
        .filter(cid -> !disk.blocks().containsKey(cid))
        .forEach(stubsOfDisk::remove);
    batch.blocks().forEach(one -> hasRestoredOriginal |= stubsOfDisk.remove(one.block().cid()));
    batch.indexRows().stream()
        .filter(row -> row.value().isPresent())
        .forEach(row -> StoredMarks.stubCid(row).ifPresent(stubsOfDisk::add));
    boolean hasPacks =
        batch.indexRows().stream().anyMatch(row -> row.index().equals(DiskContents.PACK));
    String device =
        network.devices().stream()
            .filter(one -> NetworkInspector.disk(one).equals(disk))
            .findFirst()
            .orElseThrow()
            .name();
    (hasPacks ? disk.blocks().values() : batch.blocks())
        .forEach(signed -> record(device, signed.block()));
  }

  private void record(String device, Block block) {
    onStored(device, block.cid());
    if (block.isStub() || originals.putIfAbsent(block.cid(), block) != null) {
      return;
    }
    positions.put(block.cid(), order.size());
    order.add(block);
    times.put(block.cid(), network.elapsed());
    if (block.payloadType() == Block.TYPE_MEMBERS) {
      memberEntries.add(block);
    }
    PurgeRecord.decode(block)
        .ifPresent(
            record -> {
              records.put(block.cid(), record);
              recordsByTarget
                  .computeIfAbsent(record.target(), any -> new ArrayList<>())
                  .add(record);
            });
  }

  void onStored(String device, Cid block) {
    arrivals.computeIfAbsent(block, any -> new LinkedHashSet<>()).add(device);
  }

  /** Returns the names of the devices that have ever stored a block. */
  Set<String> devicesOf(Cid block) {
    return arrivals.get(block);
  }

  /** Returns the name of the device that has created a block. */
  String firstDeviceOf(Cid block) {
    return devicesOf(block).iterator().next();
  }

  /** Returns the blocks in the order of their creation, without the first {@code count} blocks. */
  List<Block> blocksSince(int count) {
    return order.subList(count, order.size());
  }

  int size() {
    return order.size();
  }

  /** Returns the number of blocks that were created before a block. */
  int positionOf(Cid block) {
    return Objects.requireNonNull(positions.get(block));
  }

  String describe(Cid cid) {
    Block block = order.get(positionOf(cid));
    return (block.payloadType() == Block.TYPE_MEMBERS
            ? "a member log entry of kind " + block.payload()[1]
            : "a block of type " + block.payloadType())
        + " by "
        + firstDeviceOf(cid);
  }

  Set<Cid> withAncestors(List<Cid> heads) {
    Set<Cid> found = new HashSet<>();
    for (Deque<Cid> pending = new ArrayDeque<>(heads); !pending.isEmpty(); ) {
      Cid cid = pending.pop();
      if (found.add(cid)) {
        pending.addAll(originals.get(cid).links());
      }
    }
    return found;
  }

  boolean hasRestoredOriginal() {
    return hasRestoredOriginal;
  }

  /** Returns the documents that a device has purged. */
  Set<DocumentId> targets() {
    return recordsByTarget.keySet();
  }

  /** Returns all purge records that were ever written for a document, the oldest first. */
  List<PurgeRecord> recordsOf(DocumentId target) {
    return recordsByTarget.getOrDefault(target, List.of());
  }

  Optional<PurgeRecord> asRecord(Block block) {
    return Optional.ofNullable(records.get(block.cid()));
  }

  /** Returns the virtual time at which a block was first stored. */
  Duration timeOf(Cid cid) {
    return Objects.requireNonNull(times.get(cid));
  }

  /** Returns the decrypted original of a block. */
  Block original(ScopeId scope, Cid cid) {
    return decrypted.computeIfAbsent(
        cid, any -> decrypt(scope, Objects.requireNonNull(originals.get(cid), "unknown block")));
  }

  /** Returns the decrypted originals of all commits that a document ever had, in causal order. */
  List<Block> originalsOf(ScopeId scope, DocumentId document) {
    return originals.values().stream()
        .filter(block -> block.document().equals(document))
        .sorted(Block.TOPOLOGICAL)
        .map(block -> original(scope, block.cid()))
        .toList();
  }

  /** Decrypts a block with the key of any device, or returns the block unchanged. */
  Block decrypt(ScopeId scope, Block block) {
    if (block.payloadType() != Block.TYPE_SEALED) {
      return block;
    }
    for (TestDevice device : network.devices()) {
      Optional<Block> opened = keysOf(device).open(scope, block).map(block::opened);
      if (opened.isPresent()) {
        return opened.orElseThrow();
      }
    }
    return block;
  }

  /** Returns true if any entry of the member log gives a device the key of a block. */
  boolean canDecrypt(TestDevice device, ScopeId scope, Cid block) {
    return keysOf(device).open(scope, order.get(positionOf(block))).isPresent();
  }

  private Keyring keysOf(TestDevice device) {
    MemberLog log = members.orElseThrow();
    memberEntries.stream().sorted(Block.TOPOLOGICAL).forEach(log::add);
    memberEntries.clear();
    Keyring keys =
        keyrings.computeIfAbsent(
            device.name(), any -> new Keyring(NetworkInspector.peerKey(device)));
    keys.read(log);
    return keys;
  }

  /** Returns the entries of the member log among some blocks. */
  Set<Cid> memberEntriesAmong(Set<Cid> blocks) {
    Set<Cid> entries = new HashSet<>(blocks);
    entries.removeIf(cid -> originals.get(cid).payloadType() != Block.TYPE_MEMBERS);
    return entries;
  }
}
