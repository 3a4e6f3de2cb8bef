package dev.pleach.replica;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Transcript;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.feature.erasure.Erasure;
import dev.pleach.replica.internal.feature.erasure.SeenBlockSet;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Purges a history as earlier releases do: writes a history generation and its erasure entry. */
public final class LegacyPurgeWriter {
  private LegacyPurgeWriter() {}

  /**
   * Purges the history of one stored document, and completes when the replica has applied the
   * entry.
   *
   * @param list the scope whose erasure list receives the entry
   * @param scope the scope of the document
   */
  public static CompletionStage<Void> purge(
      Replica replica, ScopeId list, ScopeMembership scope, DocumentName original) {
    return replica
        .executor
        .call(() -> write(replica.engine, list, scope, original))
        .thenCompose(entry -> replica.erasures().obeyed());
  }

  private static Erasure.Entry write(
      Engine engine, ScopeId list, ScopeMembership scope, DocumentName original) {
    LocalStore local = engine.localStore();
    DocumentName name = local.tombstones().current(original);
    DocumentId id = name.documentId();
    DocumentSnapshot state = engine.reader().read(id).orElseThrow();
    SeenBlockSet seen = SeenBlockSet.of(local.rows().tips(id), local.blocks().history(id));
    List<Erasure.Entry> entries = new ArrayList<>();
    DocumentEdit copy =
        new DocumentEdit(
            Tombstones.nextGeneration(name),
            (editor, empty) -> Transcript.writeOnce(state, editor));
    LocalEdit<Boolean> generation =
        new LocalEdit<>(
            copy.name(),
            LocalEdit.withCommitsOnly(copy).change(),
            (document, blocks) ->
                entries.add(
                    new Erasure.Entry(
                        name, seen, Optional.of(blocks.get(blocks.size() - 1).cid()))));
    LocalEdit<List<Block>> entry =
        new LocalEdit<>(
            ScopeMembership.erasureListName(list),
            document ->
                document.appendErasure(new Erasure(scope.secret(), false, entries).toBytes()),
            (document, blocks) -> blocks);
    engine.commits().commitNow(List.of(generation, entry), List.of());
    return entries.get(0);
  }
}
