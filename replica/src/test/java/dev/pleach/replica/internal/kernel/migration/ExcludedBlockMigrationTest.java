package dev.pleach.replica.internal.kernel.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the cleanup that {@link ExcludedBlockMigration} performs. The migration of a complete
 * format 1 store is tested with golden data in the node module.
 */
class ExcludedBlockMigrationTest {
  private final Store store = InMemStore.create();

  /**
   * Without the cleanup, such a document would be listed in its scope but be unknown to every
   * exchange.
   */
  @Test
  void migrate_documentWithOnlyExcludedBlocks_deletesEntryAndProofs() {
    ScopeId scope = ScopeId.of(new byte[32]);
    DocumentName name = new DocumentName(scope, 1, Digest.sha256(new byte[0]));
    DocumentId document = name.documentId();
    List<IndexRow> rows =
        List.of(
            DocumentRows.putEntry(document, new DocumentRows.Entry(name, 0, 0, 0)),
            DocumentRows.putScopeDocument(scope, document));
    StateRecord proof = StateRecord.put("proof/" + document.hex() + "/00", new byte[] {1});
    store.commit(new Batch(List.of(), List.of(), rows, List.of(proof)));

    ExcludedBlockMigration.migrate(store);
    DocumentRows remaining = new DocumentRows(LogicalStore.of(store));
    assertThat(remaining.entry(document)).isEmpty();
    assertThat(remaining.isInScope(scope, document)).isFalse();
    assertThat(store.states().get(proof.name())).isEmpty();
  }
}
