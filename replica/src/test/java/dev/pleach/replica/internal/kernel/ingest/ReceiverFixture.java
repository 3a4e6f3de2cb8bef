package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.DocumentBlocks;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.kernel.commit.ForkTracker;
import dev.pleach.replica.internal.kernel.commit.StandaloneCommitter;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredDocument;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Wires a block receiver to a store, so that tests can deliver blocks of the document {@link
 * Histories#NAME}.
 */
public final class ReceiverFixture {
  public static final DocumentId DOC = Histories.NAME.documentId();
  public static final PeerId PEER = new PeerId(Histories.key(900).publicKey());

  public final Store store;
  final ReplicaOptions options;
  final StoredReplica stored;
  public final LocalStore local;
  public final ForkTracker forks;
  final OrphanBuffer orphans;
  final BlockReceiver receiver;

  public ReceiverFixture() {
    this(InMemStore.create(), ReplicaOptions.defaults());
  }

  /** Creates a fixture over a store that may already contain data. */
  public ReceiverFixture(Store store, ReplicaOptions options) {
    Scopes scopes = new Scopes();
    scopes.add(ScopeMembership.open(Histories.SECRET));
    this.store = store;
    this.options = options;
    StandaloneCommitter parts =
        StandaloneCommitter.of(
            store, InMemKeyStore.of(Histories.key(900), Histories.key(0)), scopes, options);
    this.stored = parts.replica();
    this.local = parts.local();
    this.forks = parts.forks();
    stored.resume(Map.of());
    this.orphans = new OrphanBuffer(options);
    this.receiver =
        new BlockReceiver(
            local,
            scopes,
            parts.replica().events(),
            parts.committer(),
            orphans,
            new UnsignedBlockBuffer(options, local.blocks()::contains),
            new RejectionCache(options.rejectedMax()));
    receiver.resume(PEER);
  }

  public DeliveryResult deliver(SignedBlock... blocks) {
    return deliver(List.of(blocks));
  }

  public DeliveryResult deliver(List<SignedBlock> blocks) {
    return deliver(blocks, PEER);
  }

  DeliveryResult deliver(List<SignedBlock> blocks, PeerId from) {
    return deliver(blocks, from, Delivery.Origin.EXCHANGE);
  }

  DeliveryResult deliver(List<SignedBlock> blocks, PeerId from, Delivery.Origin origin) {
    List<PackRecord> records =
        blocks.stream().map(b -> new PackRecord(b.block().bytes(), b.signature())).toList();
    Optional<DocumentName> name = Optional.of(Histories.NAME);
    Delivery one = new Delivery(1, Histories.NAME.scope(), DOC, name, origin, records);
    return receiver.receive(List.of(one), from).get(0);
  }

  Frontier heads() {
    return StoredMarks.logicalView(store).heads().heads(DOC);
  }

  public boolean isForked(int author) {
    return local.rows().isForked(DOC, Histories.author(author));
  }

  /** Returns all blocks that would be sent to a peer that has none. */
  List<SignedBlock> blocksToSend() {
    List<SignedBlock> sent = new ArrayList<>();
    DocumentRows.Entry entry = local.rows().entry(DOC).orElseThrow();
    DocumentBlocks.forEach(
        new StoredDocument(store, local.rows(), local.signatureBlocks(), DOC, entry), sent::add);
    return sent;
  }

  Set<Cid> acceptedCids() {
    return acceptedCids(store);
  }

  public static Set<Cid> acceptedCids(Store store) {
    Set<Cid> cids = new TreeSet<>();
    new DocumentRows(LogicalStore.of(store)).allBlocks(DOC).forEach(tip -> cids.add(tip.cid()));
    return cids;
  }

  public List<String> findings() {
    return StoreCheck.run(store, blocks -> {}).findings();
  }
}
