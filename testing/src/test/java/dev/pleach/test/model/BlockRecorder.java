package dev.pleach.test.model;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Keyring;
import dev.pleach.dag.member.MemberLog;
import dev.pleach.port.Batch;
import dev.pleach.replica.StoredMarks;
import dev.pleach.replica.internal.store.PurgeRecord;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.internal.storage.DiskContents;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
  private final Map<AuthorId, String> devicesByAuthor = new HashMap<>();
  private final Map<String, Keyring> keyrings = new HashMap<>();
  private final Map<SimulatedDisk, Set<Cid>> stubs = new HashMap<>();
  private Optional<MemberLog> members = Optional.empty();
  private boolean hasRestoredOriginal;

  BlockRecorder(TestNetwork network) {
    this.network = network;
  }

  void start() {
    NetworkInspector.onCommit(network, this::record);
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
    (hasPacks ? disk.blocks().values() : batch.blocks()).forEach(signed -> record(signed.block()));
  }

  private void record(Block block) {
    if (block.isStub() || originals.putIfAbsent(block.cid(), block) != null) {
      return;
    }
    if (!devicesByAuthor.containsKey(block.author())) {
      network
          .devices()
          .forEach(one -> devicesByAuthor.put(NetworkInspector.author(one), one.name()));
    }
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

  /** Returns the name of the device that has signed with a key, or the empty string. */
  String deviceOf(AuthorId author) {
    return devicesByAuthor.getOrDefault(author, "");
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
    MemberLog log = members.orElseThrow();
    memberEntries.stream().sorted(Block.TOPOLOGICAL).forEach(log::add);
    memberEntries.clear();
    for (TestDevice device : network.devices()) {
      Keyring keys =
          keyrings.computeIfAbsent(
              device.name(), any -> new Keyring(NetworkInspector.peerKey(device)));
      keys.read(log);
      Optional<Block> opened = keys.open(scope, block).map(block::opened);
      if (opened.isPresent()) {
        return opened.orElseThrow();
      }
    }
    return block;
  }
}
