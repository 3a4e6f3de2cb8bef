package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A random history of one document on several devices, which edit, sync and purge. The devices edit
 * their purged states. The twin of the history consists of the same blocks without masks.
 */
final class PurgeHistory {
  /**
   * One purge.
   *
   * @param known the blocks that the purging device had
   * @param masks the dead items of the blocks that the purge blanks
   * @param retained the states whose content the purge retains
   * @param merged the payloads of the purging device before the purge
   * @param lacksContent true if a retained state lacks purged content, which may hide live values
   */
  record Purge(
      Set<Cid> known,
      Map<Cid, PurgeMask> masks,
      List<DocumentSnapshot> retained,
      Map<Cid, Payload> merged,
      boolean lacksContent) {}

  final Random random;
  private final boolean usesCurrentRules;
  final DocumentCrdt crdt;
  final boolean hasBounds;

  /** All blocks, in the order in which they were written. */
  final Map<Cid, Block> blocks = new LinkedHashMap<>();

  final List<Purge> purges = new ArrayList<>();

  private final UniqueEdits edits;
  private final List<Device> devices = new ArrayList<>();
  private final Map<Cid, Payload> originals = new HashMap<>();
  private final boolean hasTimes;

  /** The blocks of the first device are skipped from this sequence number on. */
  private long revokedFrom = Long.MAX_VALUE;

  /**
   * Generates a history.
   *
   * @param isLinear true if every device has all blocks before it edits, and no block is skipped
   */
  PurgeHistory(long seed, boolean isLinear) {
    random = new Random(seed);
    usesCurrentRules = seed % 2 == 0;
    ContainerType[] types = ContainerType.values();
    crdt =
        new DocumentCrdt(
            random.nextInt(3) == 0 ? types[random.nextInt(types.length)] : ContainerType.MAP);
    hasBounds = random.nextInt(3) == 0;
    hasTimes = random.nextInt(5) > 0;
    edits = new UniqueEdits(random, hasBounds);
    for (int i = 2 + random.nextInt(2); i > 0; i--) {
      devices.add(new Device(devices.size() + 1));
    }
    boolean mayRevoke = !isLinear && random.nextInt(4) == 0;
    int steps = 10 + random.nextInt(40);
    int linearSteps = isLinear ? steps : random.nextInt(10);
    for (int step = 0; step < steps; step++) {
      Device device = anyDevice();
      if (step <= linearSteps) {
        devices.forEach(one -> one.receive(blocks.values()));
      }
      switch (random.nextInt(14)) {
        case 0, 1, 2 -> device.receive(anyDevice().known.values());
        case 3, 4 -> device.purge();
        case 5 -> device.replaceMasks(someMasks());
        default -> device.edit(step);
      }
      if (mayRevoke && random.nextInt(8) == 0) {
        revokedFrom = hasRevocation() ? revokedFrom : 1 + random.nextInt(6);
        device.toggleRevocation();
      }
    }
  }

  private Device anyDevice() {
    return devices.get(random.nextInt(devices.size()));
  }

  boolean hasRevocation() {
    return revokedFrom < Long.MAX_VALUE;
  }

  /** Returns true if the block counts on a device that knows the revocation. */
  boolean counts(Block block) {
    return block.seq() < revokedFrom || !block.author().equals(devices.get(0).author);
  }

  /** Returns true if a block was written without all the blocks that some purge had seen. */
  boolean hasEditConcurrentWithPurge() {
    EventGraph<Payload> graph = graph(blocks.values(), Map.of(), block -> true);
    for (Purge purge : purges) {
      for (int event = 0; event < graph.size(); event++) {
        int later = event;
        if (!purge.known().contains(graph.id(event))
            && !purge.known().stream()
                .allMatch(seen -> graph.isAncestor(graph.find(seen).orElseThrow(), later))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Syncs all blocks to one device, which edits the document and then purges all dead content. */
  void editAndPurge(Consumer<DocumentEditor> edit) {
    Device device = devices.get(1);
    device.receive(blocks.values());
    device.commit(edit);
    device.purge(device.graph.size());
  }

  /** Returns, for each block, the union of all its masks. */
  Map<Cid, PurgeMask> allMasks() {
    return masks(block -> true);
  }

  /** Returns, for each block, the union of a random subset of its masks. */
  Map<Cid, PurgeMask> someMasks() {
    return masks(block -> random.nextInt(3) > 0);
  }

  private Map<Cid, PurgeMask> masks(Predicate<Cid> isIncluded) {
    Map<Cid, PurgeMask> union = new HashMap<>();
    for (Purge purge : purges) {
      purge.masks().entrySet().stream()
          .filter(row -> isIncluded.test(row.getKey()))
          .forEach(row -> union.merge(row.getKey(), row.getValue(), PurgeMask::union));
    }
    return union;
  }

  Payload payload(Cid block, Map<Cid, PurgeMask> masks) {
    Payload original = originals.get(block);
    return masks.containsKey(block) ? original.blank(Replica.DOCUMENT, masks.get(block)) : original;
  }

  /** Returns the state of a device that has all blocks and knows the revocation. */
  DocumentState merge(Map<Cid, PurgeMask> masks) {
    return crdt.replay(graph(blocks.values(), masks, this::counts));
  }

  EventGraph<Payload> graph(
      Collection<Block> ordered, Map<Cid, PurgeMask> masks, Predicate<Block> counts) {
    EventGraph<Payload> graph = new EventGraph<>();
    ordered.forEach(block -> graph.append(block, payload(block.cid(), masks), counts.test(block)));
    return graph;
  }

  /** Returns all blocks in a random topological order. */
  List<Block> shuffledBlocks() {
    List<Block> remaining = new ArrayList<>(blocks.values());
    Map<Cid, Block> ordered = new LinkedHashMap<>();
    while (!remaining.isEmpty()) {
      List<Block> ready =
          remaining.stream().filter(block -> ordered.keySet().containsAll(block.links())).toList();
      Block next = ready.get(random.nextInt(ready.size()));
      remaining.remove(next);
      ordered.put(next.cid(), next);
    }
    return List.copyOf(ordered.values());
  }

  @Override
  public String toString() {
    List<Cid> order = List.copyOf(blocks.keySet());
    StringBuilder text = new StringBuilder(crdt + ", revoked from " + revokedFrom);
    for (Block block : blocks.values()) {
      text.append("\n#" + order.indexOf(block.cid()) + (counts(block) ? "" : " skipped"));
      text.append(" after " + block.links().stream().map(order::indexOf).toList());
      List<Op> ops = originals.get(block.cid()).ops();
      List<Op> blanked = payload(block.cid(), allMasks()).ops();
      for (int i = 0; i < ops.size(); i++) {
        Op op = ops.get(i);
        text.append(
            String.format(
                "%n  %02x %s %d+%d %s%s%s",
                op.kind(),
                op.container(),
                op.position(),
                op.length(),
                op.values(),
                op.text(),
                op.equals(blanked.get(i)) ? "" : " purged"));
      }
    }
    return text.toString();
  }

  private final class Device {
    private final AuthorId author;
    private final Map<Cid, Block> known = new LinkedHashMap<>();
    private Map<Cid, PurgeMask> masks = new HashMap<>();
    private boolean knowsRevocation;
    private EventGraph<Payload> graph = new EventGraph<>();
    private DocumentState state = crdt.empty();
    private Optional<Block> tip = Optional.empty();

    Device(int name) {
      byte[] key = new byte[32];
      key[31] = (byte) name;
      author = AuthorId.of(key);
    }

    private boolean countsHere(Block block) {
      return !knowsRevocation || counts(block);
    }

    void receive(Collection<Block> received) {
      int from = graph.size();
      for (Block block : List.copyOf(received)) {
        if (known.putIfAbsent(block.cid(), block) == null) {
          graph.append(block, payload(block.cid(), masks), countsHere(block));
        }
      }
      crdt.advance(state, graph, from);
    }

    /**
     * Also receives the blocks that the purges had seen, because a mask is not valid without them.
     */
    void replaceMasks(Map<Cid, PurgeMask> received) {
      masks = received;
      purges.forEach(
          purge -> purge.known().forEach(cid -> known.putIfAbsent(cid, blocks.get(cid))));
      replay();
    }

    void toggleRevocation() {
      knowsRevocation = !knowsRevocation;
      replay();
    }

    private void replay() {
      graph = graph(known.values(), masks, this::countsHere);
      state = crdt.replay(graph);
    }

    void edit(int step) {
      if (knowsRevocation && this == devices.get(0)) {
        return;
      }
      try {
        commit(
            editor -> {
              editor.writtenAt(hasTimes ? 1 + step + random.nextInt(10) : 0);
              editor.treatAsScalar(
                  value -> value instanceof Value.MapValue map && map.entries().containsKey("$"));
              edits.edit(editor, state.snapshot().root());
            });
      } catch (EditException rejected) {
        // Invalid edits, such as moving a node into itself, are ignored.
      }
    }

    void commit(Consumer<DocumentEditor> edit) {
      DocumentEditor editor = DocumentEditor.on(state);
      if (usesCurrentRules) {
        editor.useCurrentRules();
      }
      edit.accept(editor);
      byte[] nonce = new byte[8];
      random.nextBytes(nonce);
      Payload payload = random.nextInt(4) == 0 ? editor.finish(nonce) : editor.finish();
      Set<Cid> linked = new HashSet<>();
      known.values().forEach(block -> linked.addAll(block.links()));
      List<Block> heads = known.values().stream().filter(b -> !linked.contains(b.cid())).toList();
      Block block =
          Block.append(author, Replica.DOCUMENT, tip, heads, payload.opCount(), payload.bytes());
      blocks.put(block.cid(), block);
      originals.put(block.cid(), Payload.of(block));
      tip = Optional.of(block);
      receive(List.of(block));
    }

    void purge() {
      if (state.snapshot().exists()) {
        purge(random.nextInt(4) == 0 ? random.nextInt(graph.size() + 1) : graph.size());
      }
    }

    /** Purges the events before the cutoff, and asserts that no retained state changes. */
    void purge(int cutoff) {
      List<DocumentState> retained = retainedStates(cutoff);
      DeadContent dead = new DeadContent(crdt.rootType(), graph);
      retained.forEach(dead::retain);
      Map<Cid, PurgeMask> found = new LinkedHashMap<>();
      Map<Cid, Payload> merged = new LinkedHashMap<>();
      for (int event = 0; event < cutoff; event++) {
        if (graph.counts(event)) {
          merged.put(graph.id(event), graph.op(event));
          found.put(graph.id(event), dead.of(event, graph.op(event)));
        }
      }
      found.values().removeIf(PurgeMask::isEmpty);
      List<DocumentSnapshot> before = retained.stream().map(DocumentState::snapshot).toList();
      purges.add(
          new Purge(
              new LinkedHashSet<>(known.keySet()),
              found,
              before,
              merged,
              retained.stream().anyMatch(DocumentState::lacksPurgedContent)));
      found.forEach((block, mask) -> masks.merge(block, mask, PurgeMask::union));
      replay();
      List<DocumentState> after = retainedStates(cutoff);
      for (int i = 0; i < after.size(); i++) {
        PurgeLawTest.assertSameState(after.get(i).snapshot(), before.get(i), PurgeHistory.this);
        assertThat(after.get(i).lacksPurgedContent())
            .withFailMessage(
                () -> "the purge changed which content is missing in " + PurgeHistory.this)
            .isEqualTo(retained.get(i).lacksPurgedContent());
      }
    }

    private List<DocumentState> retainedStates(int cutoff) {
      List<DocumentState> states = new ArrayList<>(List.of(state));
      if (!known.values().stream().allMatch(this::countsHere)) {
        states.add(crdt.replay(graph(known.values(), masks, block -> true)));
      }
      if (cutoff < graph.size()) {
        EventGraph<Payload> earlier = new EventGraph<>();
        for (Block block : known.values()) {
          int event = earlier.size();
          boolean isEarlier = event < cutoff;
          earlier.append(
              block, isEarlier ? graph.op(event) : Payload.EMPTY, isEarlier && countsHere(block));
        }
        states.add(crdt.replay(earlier));
      }
      return states;
    }
  }
}
