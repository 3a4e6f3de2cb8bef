package dev.pleach.test.model;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DeadContent;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The result of merging blocks with the pure CRDT, without an engine. */
record MergedHistory(EventGraph<Payload> events, DocumentState state) {
  /** Merges decrypted blocks, which must be in causal order. */
  static MergedHistory of(List<Block> blocks, Set<Cid> skipped) {
    return merge(blocks, skipped, Map.of());
  }

  private static MergedHistory merge(
      List<Block> blocks, Set<Cid> skipped, Map<Cid, PurgeMask> masks) {
    EventGraph<Payload> events = new EventGraph<>();
    for (Block block : blocks) {
      DataType.of(ContainerType.MAP)
          .read(block)
          .map(
              payload ->
                  masks.containsKey(block.cid())
                      ? payload.blank(block.document(), masks.get(block.cid()))
                      : payload)
          .ifPresentOrElse(
              payload -> events.append(block, payload, !skipped.contains(block.cid())),
              () -> events.pass(block));
    }
    return new MergedHistory(events, DocumentCrdt.MAP.advance(DocumentCrdt.MAP.empty(), events, 0));
  }

  /** Merges decrypted originals after blanking the items of the given masks. */
  static MergedHistory ofBlanked(List<Block> blocks, Map<Cid, PurgeMask> masks) {
    return merge(blocks, Set.of(), masks);
  }

  /** Returns the items of each block that are neither visible nor in a conflict. */
  Map<Cid, PurgeMask> deadItems() {
    DeadContent dead = new DeadContent(ContainerType.MAP, events);
    dead.retain(state);
    Map<Cid, PurgeMask> masks = new HashMap<>();
    for (int event = 0; event < events.size(); event++) {
      masks.put(events.id(event), dead.of(event, events.op(event)));
    }
    return masks;
  }

  boolean shows(DocumentSnapshot snapshot) {
    return Arrays.equals(state.snapshot().canonicalBytes(), snapshot.canonicalBytes())
        && state.snapshot().conflicts().equals(snapshot.conflicts());
  }

  static String describe(DocumentSnapshot snapshot) {
    return Checks.abbreviate(snapshot.toValue() + " with the conflicts " + snapshot.conflicts());
  }
}
