package dev.pleach.test.model;

import dev.pleach.crdt.DeleteOverride;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Records the edits of a scenario, and finds them on the simulated disks. The meaning of an edit
 * comes from the scenario. Only its hash and its parents come from the stored block.
 */
final class Ledger {
  /** The edits that all devices had received before the first step. */
  final List<Edit> initial = new ArrayList<>();

  private final BlockRecorder recorder;
  private final Map<DocumentId, TrackedDocument> documents = new LinkedHashMap<>();
  private final Map<Cid, Edit> edits = new LinkedHashMap<>();
  private final Map<SimulatedDisk, Contents> disks = new HashMap<>();

  private record Contents(long commits, Set<Cid> blocks) {}

  Ledger(BlockRecorder recorder) {
    this.recorder = recorder;
  }

  /**
   * Returns the incarnation that a device uses for a location, if the device has the collection.
   */
  Optional<TrackedDocument> track(Peer peer, DocumentLocation location) {
    return peer.find(location.collection())
        .map(
            collection ->
                documents.computeIfAbsent(
                    collection.documentId(location.id()),
                    id ->
                        new TrackedDocument(
                            location, peer.database().scope(location.collection()), id)));
  }

  /** Returns all edits in causal order. */
  List<Edit> edits() {
    for (Block block : recorder.blocksSince(0)) {
      TrackedDocument document = documents.get(block.document());
      if (document != null && block.fields().opCount() > 0 && !edits.containsKey(block.cid())) {
        Set<Cid> ancestors = recorder.withAncestors(block.links());
        Set<Edit> past = select(edits.values(), one -> ancestors.contains(one.cid));
        Edit edit = new Edit(block.cid(), document, recorder.firstDeviceOf(block.cid()), past);
        if (DeleteOverride.isOverride(recorder.decrypt(document.scope().scopeId(), block))) {
          edit.kind = Edit.Kind.OVERRIDE;
        }
        edits.put(block.cid(), edit);
      }
    }
    return List.copyOf(edits.values());
  }

  Set<Edit> edits(Predicate<Edit> filter) {
    return select(edits(), filter);
  }

  /** Returns the blocks of all documents on the disk of a device, including the member log. */
  Set<Cid> blocksOn(TestDevice device) {
    SimulatedDisk disk = NetworkInspector.disk(device);
    Contents known = disks.get(disk);
    if (known == null || known.commits != disk.commits()) {
      known =
          new Contents(
              disk.commits(),
              recorder.withAncestors(
                  disk.heads().values().stream()
                      .flatMap(heads -> heads.heads().stream())
                      .toList()));
      disks.put(disk, known);
      // Stubs and the blocks of a copied store appear in no batch.
      known.blocks.forEach(block -> recorder.onStored(device.name(), block));
    }
    return known.blocks;
  }

  Set<Edit> editsOn(TestDevice device) {
    Set<Cid> blocks = blocksOn(device);
    return edits(edit -> blocks.contains(edit.cid));
  }

  /** Returns the matching edits, in their order. */
  static Set<Edit> select(Iterable<Edit> edits, Predicate<Edit> filter) {
    Set<Edit> selected = new LinkedHashSet<>();
    for (Edit edit : edits) {
      if (filter.test(edit)) {
        selected.add(edit);
      }
    }
    return selected;
  }
}
