package dev.pleach.simulator;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.StateRoot;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.simulator.internal.storage.DiskContents;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Adapts the Pleach engine, {@link Replica}, to the {@link SimulatedPeer} interface. All such peers
 * of a simulation are members of one scope.
 */
public final class EnginePeer implements SimulatedPeer {
  private static final int EDITS_MAX = 3;
  private static final int OPS_MAX = 4;
  private static final int KEYS = 4;

  private final PeerPorts ports;
  private final Setting setting;
  private final Replica replica;
  private final CompletionStage<?> joined;

  /**
   * The configuration that all peers of a simulation share.
   *
   * @param membership the scope that the peers join
   * @param documents the number of documents that the peers write to
   * @param options the options of each replica
   */
  public record Setting(ScopeMembership membership, int documents, ReplicaOptions options) {
    /**
     * Returns a configuration for the collection "simulated" in a database that is the same in all
     * simulations.
     */
    public static Setting of(int documents) {
      return new Setting(
          ScopeMembership.open(DatabaseId.of(new byte[32]).scopeSecret("simulated")),
          documents,
          ReplicaOptions.defaults());
    }

    /** Returns an engine that creates peers with this configuration. */
    public SimulatedEngine engine() {
      return ports -> new EnginePeer(ports, this);
    }

    /** Returns the name of the document whose {@code _id} is the given number. */
    public DocumentName document(long number) {
      return new DocumentName(
          membership.scopeId(),
          ContainerType.MAP.number(),
          membership.secret().idHash(DagCbor.encode(Value.of(number))));
    }
  }

  private EnginePeer(PeerPorts ports, Setting setting) {
    this.ports = ports;
    this.setting = setting;
    this.replica =
        Replica.open(
            new ReplicaPorts(
                ports.store(),
                ports.keys(),
                ports.scheduler(),
                ports.ticker(),
                ports.wallClock(),
                ports.entropy(),
                List.of(ports.transport())),
            setting.options());
    this.joined = replica.join(setting.membership());
  }

  /** Returns the underlying replica. */
  public Replica replica() {
    return replica;
  }

  @Override
  public void follow(PeerAddress address) {
    Stages.ignore(replica.stayConnected(address));
  }

  @Override
  public CompletionStage<List<String>> write(SeededRandom random) {
    List<DocumentEdit> edits = new ArrayList<>();
    for (int i = random.between(1, EDITS_MAX); i > 0; i--) {
      SeededRandom editRandom = random.split(random.nextLong());
      DocumentName name = setting.document(random.nextInt(setting.documents()));
      edits.add(new DocumentEdit(name, (editor, _) -> change(editor, editRandom)));
    }
    return replica
        .edit(edits)
        .thenApply(
            results ->
                results.stream()
                    .flatMap(result -> result.commits().stream())
                    .map(Cid::toString)
                    .toList());
  }

  private static void change(DocumentEditor editor, SeededRandom random) {
    for (int i = random.between(1, OPS_MAX); i > 0; i--) {
      changeOnce(editor, random);
    }
    if (editor.isEmpty()) {
      editor.addToCounter(Path.of("counter0"), 1); // the changes only removed absent values
    }
  }

  /**
   * Makes one random change. Each container type has its own keys, so an edit never finds a value
   * of another type.
   */
  private static void changeOnce(DocumentEditor editor, SeededRandom random) {
    String key = Integer.toString(random.nextInt(KEYS));
    Value value = Value.of((long) random.nextInt(100));
    switch (random.nextInt(7)) {
      case 0 -> editor.set(Path.of("number" + key), value);
      case 1 -> editor.increment(Path.of("number" + key), value);
      case 2 -> editor.addToCounter(Path.of("counter" + key), random.between(-5, 5));
      case 3 -> editor.addToSet(Path.of("set" + key), value);
      case 4 -> editor.removeFromSet(Path.of("set" + key), value);
      case 5 -> editor.set(Path.of("map" + key, "text"), Value.of("v" + random.nextInt(100)));
      default -> editor.unset(Path.of("map" + key));
    }
  }

  @Override
  public CompletionStage<PeerRoots> roots() {
    return joined
        .thenCompose(_ -> replica.roots())
        .thenApply(
            roots ->
                new PeerRoots(
                    StateRoot.text(roots.stateRoot()), StateRoot.text(roots.contentHash())));
  }

  @Override
  public CompletionStage<PeerHoldings> holdings() {
    return replica.status().thenApply(this::holdingsOf);
  }

  private PeerHoldings holdingsOf(ReplicaStatus status) {
    Set<String> storedCids = new HashSet<>();
    StoredMarks.logicalView(ports.store())
        .blocks()
        .forEach(block -> storedCids.add(block.cid().toString()));
    NavigableMap<byte[], byte[]> packs = DiskContents.newRows();
    ports
        .store()
        .indexes()
        .scan(
            DiskContents.PACK,
            new byte[0],
            new byte[0],
            (key, pack) -> {
              packs.put(key, pack);
              return true;
            });
    for (byte[] key : packs.keySet()) {
      DiskContents.packedBlocks(packs, key)
          .forEach(signed -> storedCids.add(signed.block().cid().toString()));
    }
    long received = status.peers().stream().mapToLong(PeerStatus::blocksIn).sum();
    return new PeerHoldings(storedCids, received, 0);
  }

  @Override
  public CompletionStage<Void> stop() {
    return replica.closeAsync();
  }
}
