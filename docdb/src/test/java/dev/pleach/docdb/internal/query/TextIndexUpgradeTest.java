package dev.pleach.docdb.internal.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.PackageAccess;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.MetadataRecords;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the rebuild of a text index of version 1, which stored "Hedgex™" as "hedgextm". */
class TextIndexUpgradeTest {
  private static final Index TEXT = Index.text("title");
  private static final Index ASCENDING = Index.ascending("title");

  private final Node node = Node.isolated().restartWithoutRule();
  private final Database database = ApiBridge.createDatabase(node.pleach());
  private final Collection original = database.createCollection("tools");

  @BeforeEach
  void writeVersion1Rows() {
    original.insertOne(Document.of("_id", 1, "title", "Hedgex™"));
    CollectionScope scope = PackageAccess.local(original).scope();
    String paths = Digest.sha256(DagCbor.encode(Value.of(List.of(Value.of("title"))))).hex();
    scope
        .openView(
            "words/" + paths,
            1,
            (id, state, rows) ->
                rows.put(
                    "hedgextm\1".getBytes(UTF_8),
                    scope
                        .materializer()
                        .materialize(id, state, List::of)
                        .orElseThrow()
                        .value()
                        .encode(0)))
        .toCompletableFuture()
        .join();
  }

  @AfterEach
  void closeNode() {
    node.close();
  }

  @Test
  void open_version1_rebuildsOnlyTheTextIndex() {
    original.createIndex(ASCENDING);
    String record = MetadataRecords.textIndex(PackageAccess.local(original).scope().id());
    node.pleach()
        .replica()
        .putState(MetadataRecords.indexes(record, List.of(TEXT)))
        .toCompletableFuture()
        .join();

    Collection tools = node.restart().database(database.id()).collection("tools");
    Find search = tools.find(Filter.text("hedgex"));
    assertThat(search.toList()).hasSize(1);
    await("the indexes are ready")
        .until(() -> tools.indexes().stream().allMatch(IndexStatus::isReady));
    assertThat(search.explain().index()).contains(TEXT);
    assertThat(search.toList()).hasSize(1);
    assertThat(tools.indexes())
        .containsExactlyInAnyOrder(
            new IndexStatus(TEXT, true, 1, 1), new IndexStatus(ASCENDING, true, 0, 1));
  }

  @Test
  void find_beforeEachCommitOfTheRebuild_findsTheDocument() {
    Collection tools = node.restart().database(database.id()).collection("tools");
    Find search = tools.find(Filter.text("hedgex"));
    assertThat(search.toList()).hasSize(1);
    List<Integer> counts = new CopyOnWriteArrayList<>();
    node.beforeEachCommit(
        batch ->
            counts.add(
                CompletableFuture.supplyAsync(search::toList)
                    .orTimeout(30, TimeUnit.SECONDS)
                    .join()
                    .size()));
    tools.createIndex(TEXT); // The call opens the stored rows of version 1.
    node.beforeEachCommit(batch -> {});
    assertThat(counts).hasSizeGreaterThan(2).containsOnly(1);
    assertThat(search.toList()).hasSize(1);
  }
}
