package dev.pleach.replica.internal.intake;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.WriteBatch;
import dev.pleach.replica.internal.peers.PeerLink;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ingests the blocks that a peer delivers: decodes them, authenticates them, validates each block,
 * and commits the valid ones. Must be used only on the engine thread.
 */
public final class DeliveryIntake implements PeerLink.BlockSink {
  private static final Logger LOG = LoggerFactory.getLogger(DeliveryIntake.class);
  private static final String UNSUPPORTED = "unsupported version";

  private final LocalStore local;
  private final Scopes scopes;
  private final ReplicaEvents events;
  private final Committer committer;

  private final Function<ScopeId, Optional<ScopeAccess>> accessOf;
  private final BlockJudge judge;
  private final AwaitingParents awaitingParents;
  private final AwaitingSignature awaitingSignature;
  private final AtHand atHand;
  private final DeliveryFaults faults = new DeliveryFaults();

  public DeliveryIntake(
      LocalStore local,
      Scopes scopes,
      ReplicaEvents events,
      Committer committer,
      AwaitingParents awaitingParents,
      AwaitingSignature awaitingSignature,
      KnownInvalid knownInvalid) {
    this(
        local,
        scopes,
        events,
        committer,
        awaitingParents,
        awaitingSignature,
        knownInvalid,
        scope -> scopes.find(scope).map(joined -> scopes.access(scope)));
  }

  /**
   * Creates a receiver that may accept blocks of scopes that are not joined.
   *
   * @param accessOf returns the access rules of a scope, or empty if blocks of the scope are not
   *     accepted
   */
  public DeliveryIntake(
      LocalStore local,
      Scopes scopes,
      ReplicaEvents events,
      Committer committer,
      AwaitingParents awaitingParents,
      AwaitingSignature awaitingSignature,
      KnownInvalid knownInvalid,
      Function<ScopeId, Optional<ScopeAccess>> accessOf) {
    this.accessOf = accessOf;
    this.local = local;
    this.scopes = scopes;
    this.events = events;
    this.committer = committer;

    this.awaitingParents = awaitingParents;
    this.awaitingSignature = awaitingSignature;
    this.atHand = new AtHand(awaitingParents, awaitingSignature, local.vouchers()::contains);
    this.judge = new BlockJudge(awaitingParents, knownInvalid);
  }

  /**
   * Buffers the stored signed descendant blocks again after a restart, because they still wait for
   * blocks that they depend on.
   *
   * @param self the peer whose buffer capacity the blocks use
   */
  public void resume(PeerId self) {
    Map<DocumentId, List<Cid>> vouchers = new LinkedHashMap<>();
    local
        .rows()
        .forEachVoucher(
            (id, cid) -> vouchers.computeIfAbsent(id, any -> new ArrayList<>()).add(cid));
    vouchers.forEach((document, cids) -> resume(document, cids, self));
  }

  private void resume(DocumentId document, List<Cid> cids, PeerId self) {
    List<SignedBlock> blocks = new ArrayList<>();
    cids.forEach(cid -> readable(document, cid).ifPresent(blocks::add));
    Optional<DocumentName> name = local.rows().entry(document).map(DocumentRows.Entry::name);
    Optional<ScopeMembership> membership = name.flatMap(n -> scopes.find(n.scope()));
    if (membership.isPresent()) {
      blocks.sort(Comparator.comparing(SignedBlock::block, Block.TOPOLOGICAL));
      Set<Cid> authentic = new HashSet<>();
      blocks.forEach(signed -> authentic.add(signed.block().cid()));
      WriteBatch unit = committer.newWriteBatch();
      unit.addSignatureSource(atHand.vouchers(self, document, blocks, authentic));
      ScopeAccess access = scopes.access(membership.get().scopeId());
      judge.take(unit, name.orElseThrow(), access, blocks, authentic, self);
      committer.commit(unit, Optional.of(self));
    }
  }

  /** Drops the blocks from a peer that are not durable yet. */
  public void forget(PeerId peer) {
    awaitingParents.forget(peer);
    awaitingSignature.forget(peer);
    faults.forget(peer);
  }

  @Override
  public List<DeliveryResult> take(List<Delivery> deliveries, PeerId from) {
    List<DeliveryResult> results = new ArrayList<>();
    Map<DocumentId, Judged> ready = new LinkedHashMap<>();
    for (Delivery delivery : deliveries) {
      if (ready.containsKey(delivery.document())) {
        results.addAll(
            store(
                ready.values(), from)); // the next delivery is validated against the stored result
        ready.clear();
      }
      try {
        if (local.erased().isGone(delivery.scope(), delivery.document())) {
          results.add(DeliveryResult.stored(delivery.number(), 0)); // erased, so nothing is missing
          continue;
        }
        judge(delivery, from)
            .ifPresentOrElse(
                judged -> ready.put(delivery.document(), judged),
                () -> results.add(DeliveryResult.refused(delivery.number())));
      } catch (RuntimeException e) {
        results.add(refused(delivery, e));
      }
    }
    results.addAll(store(ready.values(), from));
    results.sort(Comparator.comparingLong(DeliveryResult::number)); // the order of the deliveries
    return results;
  }

  /**
   * Refuses a delivery whose processing failed. Other deliveries are not affected unless the store
   * has failed.
   */
  private DeliveryResult refused(Delivery delivery, RuntimeException cause) {
    // A member log adds its entries during validation, and those entries may not have been stored.
    accessOf.apply(delivery.scope()).ifPresent(ScopeAccess::onWriteFailed);
    if (cause instanceof CorruptDataException corrupt) {
      local.damage().suspect(delivery.document(), corrupt);
    } else {
      LOG.error("cannot ingest blocks of {}", delivery.document(), cause);
    }
    return DeliveryResult.refused(delivery.number());
  }

  /** Writes the valid blocks durably with one disk sync. */
  private List<DeliveryResult> store(Collection<Judged> judged, PeerId from) {
    try {
      committer.write(judged.stream().map(Judged::unit).toList(), Optional.of(from));
      return judged.stream().map(one -> settle(one, from)).toList();
    } catch (RuntimeException e) {
      return judged.stream().map(one -> refused(one.delivery(), e)).toList();
    } finally {
      committer.trim();
    }
  }

  private DeliveryResult settle(Judged judged, PeerId from) {
    try {
      committer.publish(judged.unit(), Optional.of(from));
      return resultOf(judged, from);
    } catch (RuntimeException e) {
      return refused(judged.delivery(), e);
    }
  }

  @Override
  public List<SessionOutput.PeerFault> takeFaults(PeerId from) {
    return faults.take(from);
  }

  /**
   * A delivery that has been validated and is ready to be stored.
   *
   * @param mended the number of corrupt local blocks that the delivery has repaired
   */
  private record Judged(
      Delivery delivery,
      List<Rejection> malformed,
      int mended,
      BlockJudge.Report report,
      WriteBatch unit) {}

  /**
   * Validates a delivery. Returns empty if blocks of the document are not accepted here, or cannot
   * be validated yet.
   */
  private Optional<Judged> judge(Delivery delivery, PeerId from) {
    Optional<ScopeAccess> place = accessOf.apply(delivery.scope());
    WriteBatch judged = committer.newWriteBatch();
    Optional<DocumentName> name =
        judged
            .entry(delivery.document())
            .map(DocumentRows.Entry::name)
            .or(delivery::name)
            .filter(known -> known.scope().equals(delivery.scope()));
    if (place.isEmpty() || name.isEmpty()) {
      return Optional.empty();
    }
    List<Rejection> malformed = new ArrayList<>();
    List<SignedBlock> received = new ArrayList<>();
    delivery.records().forEach(record -> decode(record, received, malformed));
    ScopeAccess access = place.get();
    if (!received.stream().allMatch(one -> access.canValidate(one.block(), from.key()))) {
      return Optional.empty(); // the delivery is repeated once the member log has arrived
    }
    DocumentId document = delivery.document();
    Set<Cid> authentic =
        AuthenticBlocks.of(
            received, atHand::isVouched, cid -> checkedBefore(judged, document, cid));
    List<SignedBlock> passed =
        delivery.origin() == Delivery.Origin.PUSH
            ? received
            : awaitingSignature.pass(from, document, received, authentic);
    List<Cid> mended = local.damage().mend(document, passed, authentic);
    List<SignedBlock> news = new ArrayList<>(passed);
    mended.forEach(
        cid -> awaitingParents.takeWaitingFor(cid).forEach(one -> news.add(one.block())));
    news.subList(passed.size(), news.size()).forEach(one -> authentic.add(one.block().cid()));
    if (local.damage().lacksPack(document)) {
      news.clear(); // the blocks are sent again once the stored blocks are known
    }
    judged.addSignatureSource(atHand.vouchers(from, document, news, authentic));
    BlockJudge.Report report = judge.take(judged, name.get(), access, news, authentic, from);
    WriteBatch unit = judged.withoutUnauthenticated();
    committer.prepare(unit);
    return Optional.of(new Judged(delivery, malformed, mended.size(), report, unit));
  }

  private DeliveryResult resultOf(Judged judged, PeerId from) {
    WriteBatch unit = judged.unit();
    if (!unit.addedSignatureBlocks().isEmpty()) {
      awaitingParents.excuse(from); // the peer sends signed descendants ahead of their ancestors
    }
    faults.thrownOut(from, awaitingParents.thrownOut(from));
    List<Rejection> rejected = new ArrayList<>(judged.malformed());
    judged.report().rejected().stream()
        .filter(one -> !unit.storesAsSignatureBlock(one))
        .forEach(rejected::add);
    if (!rejected.isEmpty()) {
      events.report(
          Problem.of(Problem.Kind.BLOCKS_REJECTED, rejected.get(0).reason())
              .withPeer(from, Direction.PULL)
              .withDocument(judged.delivery().scope(), judged.delivery().document())
              .withCount(rejected.size()));
    }
    int added = unit.blockCount() - unit.addedSignatureBlocks().size() + judged.mended();
    return new DeliveryResult(
        judged.delivery().number(), added, missing(judged.report()), rejected, false);
  }

  private static List<Cid> missing(BlockJudge.Report report) {
    return report.missing().stream().limit(DeliveryResult.MISSING_MAX).toList();
  }

  /**
   * Returns the stored or buffered block with a CID. Such a block has already been authenticated.
   */
  private Optional<SignedBlock> checkedBefore(WriteBatch unit, DocumentId document, Cid cid) {
    Optional<SignedBlock> waiting = awaitingParents.find(cid);
    return waiting.isPresent()
            || unit.entry(document).isEmpty()
            || !local.blocks().contains(document, cid)
        ? waiting
        : readable(document, cid);
  }

  private Optional<SignedBlock> readable(DocumentId document, Cid cid) {
    try {
      return local.blocks().get(document, cid);
    } catch (CorruptDataException e) {
      return Optional.empty();
    }
  }

  private static void decode(
      PackRecord record, List<SignedBlock> blocks, List<Rejection> malformed) {
    Decoded<Block> decoded = record.block();
    decoded.value().ifPresent(block -> blocks.add(new SignedBlock(block, record.signature())));
    decoded.refusal().ifPresent(reason -> malformed.add(refusal(reason)));
  }

  private static Rejection refusal(String reason) {
    return reason.startsWith(UNSUPPORTED)
        ? new Rejection.Unsupported(reason)
        : new Rejection.Malformed(reason);
  }
}
