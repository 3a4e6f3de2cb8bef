package dev.pleach.replica.internal.kernel.access;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.OrdinalReader;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Finds the {@code _id} of the documents of one scope. A value counts only if its hash gives the
 * document's id, so no write can change the result. Must be used only on the engine thread.
 */
final class DocumentIdFinder {
  private static final String FIELD = "_id";
  private static final Set<ContainerRef> CONTAINERS =
      Set.of(
          ContainerRef.ROOT.child(FIELD, ContainerType.REGISTER),
          ContainerRef.ROOT.child(FIELD, ContainerType.NUMBER));
  private static final int CACHED_IDS_MAX = 1_024;

  /** The number of erasures of one {@code _id} that this device need not have received yet. */
  private static final int ERASURES_MAX = 256;

  private final ScopeId scope;
  private final LocalStore local;
  private final Supplier<UnaryOperator<Block>> openers;
  private final Map<DocumentId, Value> cache = new HashMap<>();

  /** The documents that were checked without their {@code _id}. */
  private final Map<DocumentId, ScopeSecret> missing = new HashMap<>();

  DocumentIdFinder(ScopeId scope, LocalStore local, Supplier<UnaryOperator<Block>> openers) {
    this.scope = scope;
    this.local = local;
    this.openers = openers;
  }

  /**
   * Returns a function that searches at most once for each secret.
   *
   * @param blocks at least one block of the document, which need not be stored
   * @param state a state of the document, which may contain further blocks that are not stored
   */
  Function<ScopeSecret, Optional<Value>> search(
      List<Block> blocks, Optional<DocumentSnapshot> state) {
    Map<ScopeSecret, Optional<Value>> results = new HashMap<>();
    return secret -> results.computeIfAbsent(secret, _ -> find(secret, blocks, state));
  }

  private Optional<Value> find(
      ScopeSecret secret, List<Block> blocks, Optional<DocumentSnapshot> state) {
    DocumentId document = blocks.get(0).document();
    Optional<Value> found =
        Optional.ofNullable(cache.get(document))
            .or(
                () ->
                    state
                        .flatMap(one -> one.get(Path.of(FIELD)))
                        .filter(id -> isIdOf(secret, document, id)))
            .or(() -> findIn(secret, blocks))
            .or(() -> findInStore(secret, document));
    if (cache.size() >= CACHED_IDS_MAX) {
      cache.clear();
    }
    found.ifPresentOrElse(id -> cache.put(document, id), () -> missing.put(document, secret));
    return found;
  }

  /** Returns true if a block has the {@code _id} that an earlier search has missed. */
  boolean suppliesMissingId(Block block) {
    ScopeSecret secret = missing.isEmpty() ? null : missing.get(block.document());
    return secret != null && findIn(secret, List.of(block)).isPresent();
  }

  void clearMissing(DocumentId document) {
    missing.remove(document);
  }

  private Optional<Value> findInStore(ScopeSecret secret, DocumentId document) {
    List<Value> found = new ArrayList<>();
    long blocks = local.rows().entry(document).map(DocumentRows.Entry::blockCount).orElse(0L);
    if (blocks >= local.thresholds().checkpointBlocksMin()
        && !local.corruption().isCorrupt(document)) {
      // The first block usually has the id.
      findIn(secret, new OrdinalReader(local, document).readFrom(1, 1)).ifPresent(found::add);
    }
    if (found.isEmpty() && blocks > 0) {
      local
          .blocks()
          .forEachPage(
              document,
              page -> {
                if (found.isEmpty()) {
                  findIn(secret, page).ifPresent(found::add);
                }
              });
    }
    return found.stream().findFirst();
  }

  private Optional<Value> findIn(ScopeSecret secret, List<Block> blocks) {
    UnaryOperator<Block> opener = openers.get();
    for (Block block : blocks) {
      for (Op op : Payload.of(opener.apply(block)).ops()) {
        if (op.kind() == OpKind.SET && CONTAINERS.contains(op.container())) {
          if (isIdOf(secret, block.document(), op.values().get(0))) {
            return Optional.of(op.values().get(0));
          }
          break; // One candidate for each block limits the cost of wrong values.
        }
      }
    }
    return Optional.empty();
  }

  private boolean isIdOf(ScopeSecret secret, DocumentId document, Value id) {
    return isIdOf(local, scope, secret, document, id);
  }

  /** Returns true if a value is the {@code _id} of a document of a scope. */
  static boolean isIdOf(
      LocalStore local, ScopeId scope, ScopeSecret secret, DocumentId document, Value id) {
    DocumentName name =
        new DocumentName(scope, ContainerType.MAP.number(), secret.idHash(DagCbor.encode(id)));
    boolean isFound = local.tombstones().current(name).documentId().equals(document);
    for (int erasures = 0; !isFound && erasures <= ERASURES_MAX; erasures++) {
      isFound = name.documentId().equals(document);
      name = Tombstones.nextIncarnation(name);
    }
    return isFound;
  }

  boolean isMissing(DocumentId document) {
    return missing.containsKey(document) && !cache.containsKey(document);
  }
}
