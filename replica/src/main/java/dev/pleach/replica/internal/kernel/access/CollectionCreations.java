package dev.pleach.replica.internal.kernel.access;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes the first blocks of a catalogue's entries that only list a collection. No decision
 * revokes such a block, because other members may have written in the collection since. The block
 * can neither drop nor rename a collection. A restore after a drop has links, and stays revocable.
 * Must be used only on the engine thread.
 */
final class CollectionCreations {
  private static final ContainerRef ID = ContainerRef.ROOT.child("_id", ContainerType.REGISTER);
  private static final ContainerRef TENTATIVE =
      ContainerRef.ROOT.child("tentative", ContainerType.REGISTER);

  /** The marker of a transaction, which could make the entry wait for ever, is longer. */
  private static final int NONCE_BYTES = 8;

  private final LocalMemberLog log;
  private final ScopeId scope;
  private final LocalStore local;

  CollectionCreations(LocalMemberLog log, ScopeId scope, LocalStore local) {
    this.log = log;
    this.scope = scope;
    this.local = local;
  }

  /** Returns true for a creation. The block may be the header of a stored block. */
  boolean contains(Block block) {
    if (!block.links().isEmpty()) {
      return false;
    }
    return block.isStub()
        ? contains(block.document(), block.cid())
        : idSecret().filter(secret -> isCreation(block, secret)).isPresent();
  }

  /** Returns true if a block is a stored creation. */
  boolean contains(DocumentId document, Cid cid) {
    return idSecret()
        .flatMap(
            secret ->
                local
                    .blocks()
                    .get(document, cid)
                    .map(SignedBlock::block)
                    .filter(block -> isCreation(block, secret)))
        .isPresent();
  }

  /** Returns empty unless the scope is a catalogue that this device can read. */
  private Optional<ScopeSecret> idSecret() {
    return log.namingSecret()
        .filter(_ -> log.findCatalogue().equals(Optional.of(scope)))
        .map(names -> names.scopeSecret("\0"));
  }

  private boolean isCreation(Block block, ScopeSecret secret) {
    List<Op> ops = Payload.of(log.decrypt(scope, block)).ops();
    return block.links().isEmpty()
        && ops.stream().anyMatch(op -> op.container().equals(ID))
        && ops.stream().allMatch(op -> belongsToCreation(op, block.document(), secret));
  }

  private boolean belongsToCreation(Op op, DocumentId document, ScopeSecret secret) {
    if (op.container().equals(ContainerRef.ROOT)) {
      return op.kind() == OpKind.MAKE
          || op.kind() == OpKind.TIME
          || op.kind() == OpKind.RULES
          || (op.kind() == OpKind.REMOVE
              && op.values().get(0) instanceof Value.ByteString nonce
              && nonce.bytes().length == NONCE_BYTES);
    }
    return op.kind() == OpKind.SET
        && (op.container().equals(TENTATIVE)
            || (op.container().equals(ID)
                && DocumentIdFinder.isIdOf(local, scope, secret, document, op.values().get(0))));
  }
}
