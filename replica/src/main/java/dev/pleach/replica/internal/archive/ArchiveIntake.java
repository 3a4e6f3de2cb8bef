package dev.pleach.replica.internal.archive;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.intake.AwaitingParents;
import dev.pleach.replica.internal.intake.AwaitingSignature;
import dev.pleach.replica.internal.intake.DeliveryIntake;
import dev.pleach.replica.internal.intake.KnownInvalid;
import dev.pleach.replica.internal.remote.LaneCalls;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Imports the blocks of one archive into a running replica, with the same validation as blocks from
 * peers. Blocks of a scope that is not joined are stored too, and become visible once the scope is
 * joined. Methods throw {@link MalformedException} if blocks are rejected.
 *
 * <p>Not thread-safe. Must not be used on the engine thread.
 */
public final class ArchiveIntake implements AutoCloseable {
  private static final int BLOCKS_PER_TURN = 128;

  private final LaneCalls lane;
  private final LocalStore local;
  private final Scopes scopes;

  private final PeerId self;
  private final DeliveryIntake intake;
  private final Map<ScopeId, ScopeMembership> logs = new HashMap<>();

  /** Blocks whose validation needs a member log, which may come after them in the archive. */
  private final Spool later;

  /** For each unfinished document, the blocks that wait for other blocks or for a signature. */
  private final Map<DocumentName, List<Cid>> waiting = new HashMap<>();

  /**
   * The blocks of documents that have a corrupt pack in the local store. The repair needs all
   * blocks at once.
   */
  private final Map<DocumentName, List<SignedBlock>> unreadable = new LinkedHashMap<>();

  private final List<Piece> turn = new ArrayList<>();
  private int blocksOfTurn;
  private Optional<DocumentId> last = Optional.empty();
  private boolean isLastLater;
  private long added;

  /**
   * Creates an importer.
   *
   * @param databases the databases of the archive; the import grants no permission that their
   *     members have not granted
   */
  public ArchiveIntake(
      LaneCalls lane,
      LocalStore local,
      Scopes scopes,
      ReplicaEvents events,
      Committer committer,
      PeerId self,
      Entropy entropy,
      List<DatabaseId> databases) {
    this.lane = lane;
    this.local = local;
    this.scopes = scopes;

    this.self = self;
    this.later = new Spool(entropy);
    databases.stream()
        .filter(DatabaseId::isClosed)
        .map(ScopeMembership::memberLog)
        .forEach(log -> logs.put(log.scopeId(), log));
    ReplicaOptions options = ReplicaOptions.defaults();
    intake =
        new DeliveryIntake(
            local,
            scopes,
            events,
            committer,
            new AwaitingParents(options),
            AwaitingSignature.ofOneSource(options, local.blocks()::contains),
            new KnownInvalid(options.rejectedMax()),
            scope -> Optional.of(access(scope)));
  }

  private ScopeAccess access(ScopeId scope) {
    ScopeMembership log = logs.get(scope);
    return log == null || scopes.find(scope).isPresent()
        ? scopes.access(scope)
        : scopes.logs().accessFor(log);
  }

  /** Returns the number of imported blocks that were new to this replica. */
  public long added() {
    return added;
  }

  /** Imports the block runs of one list of the archive. */
  public void take(List<Piece> pieces) {
    Set<ScopeId> judgedByLog = lane.call(() -> judgedByLog(pieces));
    for (Piece piece : pieces) {
      if (!last.equals(Optional.of(piece.document()))) {
        last = Optional.of(piece.document());
        isLastLater = judgedByLog.contains(piece.name().scope());
      }
      if (isLastLater) {
        later.add(piece);
      } else {
        add(piece);
      }
    }
    flush();
  }

  private Set<ScopeId> judgedByLog(List<Piece> pieces) {
    return pieces.stream()
        .flatMap(piece -> scopes.find(piece.name().scope()).stream())
        .filter(scope -> scope.closedDatabase().isPresent() && !scope.isMemberLog())
        .map(ScopeMembership::scopeId)
        .collect(Collectors.toSet());
  }

  /** Imports the deferred blocks. All blocks are durable when this method returns. */
  public void finish() {
    for (long place = 0; place < later.end(); ) {
      place = later.read(place, this::add);
    }
    flush();
    unreadable.forEach((name, all) -> lane.run(() -> deliver(List.of(new Piece(name, all)))));
    lane.run(() -> requireWhole(Set.of()));
  }

  private void add(Piece piece) {
    List<SignedBlock> blocks = piece.blocks();
    for (int at = 0; at < blocks.size(); at += BLOCKS_PER_TURN) {
      List<SignedBlock> some = blocks.subList(at, Math.min(blocks.size(), at + BLOCKS_PER_TURN));
      turn.add(new Piece(piece.name(), some));
      blocksOfTurn += some.size();
      if (blocksOfTurn >= BLOCKS_PER_TURN) {
        flush();
      }
    }
  }

  private void flush() {
    if (!turn.isEmpty()) {
      List<Piece> pieces = List.copyOf(turn);
      turn.clear();
      blocksOfTurn = 0;
      lane.run(() -> deliver(pieces.stream().filter(piece -> !setAside(piece)).toList()));
    }
  }

  private boolean setAside(Piece piece) {
    if (local.rows().packs().of(piece.document()).isWhole()) {
      return false;
    }
    local.damage().suspect(piece.document(), new CorruptDataException("a pack is unreadable"));
    unreadable.computeIfAbsent(piece.name(), any -> new ArrayList<>()).addAll(piece.blocks());
    return true;
  }

  private void deliver(List<Piece> pieces) {
    if (pieces.isEmpty()) {
      return;
    }
    List<Delivery> deliveries = new ArrayList<>();
    pieces.forEach(piece -> deliveries.add(delivery(deliveries.size(), piece)));
    for (DeliveryResult result : intake.take(deliveries, self)) {
      added += result.added();
      if (result.isRefused()) {
        throw new StoreException(
            "the store refused blocks of the archive, and the log has the reason; the"
                + " blocks imported so far are kept, and repeating the import continues from"
                + " there");
      }
      if (!result.rejections().isEmpty()) {
        throw new MalformedException(result.rejections().get(0).reason());
      }
    }
    for (Piece piece : pieces) {
      List<Cid> cids = waiting.computeIfAbsent(piece.name(), any -> new ArrayList<>());
      piece.blocks().stream()
          .map(one -> one.block().cid())
          .filter(cid -> isLacking(piece.name(), cid))
          .forEach(cids::add);
    }
    requireWhole(Set.of(pieces.get(pieces.size() - 1).name()));
  }

  private Delivery delivery(int number, Piece piece) {
    ScopeAccess access = access(piece.name().scope());
    if (!piece.blocks().stream().allMatch(one -> access.canValidate(one.block(), self.key()))) {
      throw new MalformedException(
          "its blocks refer to members that are missing from both the archive and this device");
    }
    return new Delivery(
        number,
        piece.name().scope(),
        piece.document(),
        Optional.of(piece.name()),
        Delivery.Origin.EXCHANGE,
        piece.blocks().stream()
            .map(one -> new PackRecord(new Decoded.Ok<>(one.block()), one.signature()))
            .toList());
  }

  private boolean isLacking(DocumentName name, Cid cid) {
    DocumentId document = name.documentId();
    return !local.erased().isGone(name.scope(), document)
        && !local.damage().isDamaged(document)
        && !local.vouchers().contains(cid) // also incomplete on the exporting replica
        && !local.blocks().contains(document, cid);
  }

  /**
   * Checks that every finished document is complete. A document gets no more blocks once another
   * document has followed it in the archive.
   */
  private void requireWhole(Set<DocumentName> unfinished) {
    long lacking = 0;
    for (Map.Entry<DocumentName, List<Cid>> one : waiting.entrySet()) {
      if (!unfinished.contains(one.getKey())) {
        lacking += one.getValue().stream().filter(cid -> isLacking(one.getKey(), cid)).count();
      }
    }
    waiting.keySet().retainAll(unfinished);
    if (lacking > 0) {
      throw new MalformedException(
          lacking + " blocks lack a signature or a block that they depend on");
    }
  }

  @Override
  public void close() throws IOException {
    later.close();
  }
}
