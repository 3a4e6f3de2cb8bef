package dev.pleach.replica.internal.feature.archive;

import static dev.pleach.replica.StoreArchives.importInto;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.CarBlock;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.Store;
import dev.pleach.replica.Histories;
import dev.pleach.replica.StoreArchives;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.Archives;
import dev.pleach.replica.internal.ExportReport;
import dev.pleach.replica.internal.ImportReport;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that an exported archive is imported completely and with verification, and that an invalid
 * archive is rejected.
 */
@Tag("long")
class ArchivesTest {
  private static final DatabaseId DATABASE = DatabaseId.of(new byte[32]);

  private final Store store = InMemStore.create();
  private final StoreLoader loader = new StoreLoader(store);

  /** Writes a document with several authors. Only a few blocks retain their signatures. */
  private void write(String id, int blocks, long seed) {
    Random random = new Random(seed);
    DocumentName name = Histories.name(id);
    List<Block> created = new ArrayList<>();
    Map<Integer, Block> newest = new HashMap<>();
    for (int i = 0; i < blocks; i++) {
      int author = 1 + random.nextInt(3);
      List<Block> parents = new ArrayList<>();
      for (int j = random.nextInt(3); j > 0 && !created.isEmpty(); j--) {
        parents.add(created.get(random.nextInt(created.size())));
      }
      Optional<Block> back = Optional.ofNullable(newest.get(author));
      back.ifPresent(parents::remove);
      byte[] payload = new byte[random.nextInt(20)];
      random.nextBytes(payload);
      Block block =
          Block.append(Histories.author(author), name.documentId(), back, parents, 1, payload);
      created.add(block);
      newest.put(author, block);
    }
    Set<Cid> authenticated = new HashSet<>();
    List<SignedBlock> signed = new ArrayList<>();
    for (int i = created.size() - 1; i >= 0; i--) {
      Block block = created.get(i);
      boolean isSigned = !authenticated.contains(block.cid()) || random.nextInt(30) == 0;
      block.back().ifPresent(authenticated::add);
      signed.add(
          isSigned
              ? SignedBlock.sign(block, keyOf(block))
              : new SignedBlock(block, Optional.empty()));
    }
    for (int i = signed.size() - 1; i >= 0; i--) {
      loader.add(name, signed.get(i));
    }
    loader.finish();
  }

  private static SigningKey keyOf(Block block) {
    for (int author = 1; author <= 3; author++) {
      if (Histories.author(author).equals(block.author())) {
        return Histories.key(author);
      }
    }
    throw new AssertionError("unknown author");
  }

  private byte[] export() throws IOException {
    return StoreArchives.export(store, DATABASE);
  }

  private ExportReport export(Archives.Content content, OutputStream out, TransferProgress progress)
      throws IOException {
    try (var opened = new StoreArchives(store)) {
      return opened.archives().write(content, out, progress);
    }
  }

  private static ImportReport imported(long blocks, long documents) {
    return new ImportReport(
        blocks, blocks, documents, List.of(DATABASE), Map.of(), Map.of(), 0, Map.of(), Set.of(), 0);
  }

  private static Set<Cid> blocksOf(Store store) {
    Set<Cid> blocks = new TreeSet<>();
    DocumentRows rows = new DocumentRows(LogicalStore.of(store));
    rows.forEachEntry((id, _) -> rows.allBlocks(id).forEach(tip -> blocks.add(tip.cid())));
    return blocks;
  }

  private static void assertSameContents(Store one, Store other) {
    assertThat(blocksOf(one)).isEqualTo(blocksOf(other));
    StoredMarks.logicalView(one)
        .heads()
        .forEach(
            (document, heads) ->
                assertThat(StoredMarks.logicalView(other).heads().heads(document))
                    .isEqualTo(heads));
    StoreCheck.Report check = StoreCheck.run(other, blocks -> {});
    assertThat(check.findings()).isEmpty();
  }

  @Test
  void import_restoresEverything_andSecondImportAddsNothing() throws IOException {
    write("small", 1, 1);
    write("long", 3_000, 2);
    write("other", 40, 3);
    byte[] archive = export();
    assertThat(export()).isEqualTo(archive);
    Store copy = InMemStore.create();
    ImportReport report = importInto(copy, archive).orThrow();
    long blocks = blocksOf(store).size();
    assertThat(report).isEqualTo(imported(blocks, 3));
    assertSameContents(store, copy);
    assertThat(importInto(copy, archive).orThrow().added()).isZero();
    assertSameContents(store, copy);
  }

  @Test
  void export_includesAttachmentChunks_unlessDisabled() throws IOException {
    write("small", 1, 1);
    ChunkTable chunks = new ChunkTable(store);
    List<byte[]> bytes = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      byte[] chunk = new byte[i * ChunkTable.BYTES_MAX / 39];
      new Random(i).nextBytes(chunk);
      bytes.add(chunk);
    }
    List<Digest> names = bytes.stream().map(Digest::sha256).toList();
    chunks.put(names, bytes);
    Store copy = InMemStore.create();
    assertThat(importInto(copy, export()).orThrow().documents()).isEqualTo(1);
    for (int i = 0; i < names.size(); i++) {
      assertThat(new ChunkTable(copy).find(names.get(i))).hasValue(bytes.get(i));
    }
    assertSameContents(store, copy);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    export(
        new Archives.Content(List.of(), Map.of(), _ -> true, Optional.of(_ -> List.of()), false),
        out,
        (_, _) -> {});
    Store without = InMemStore.create();
    assertThat(importInto(without, out.toByteArray()).orThrow().documents()).isEqualTo(1);
    assertThat(new ChunkTable(without).count()).isZero();
  }

  @Test
  void export_emptyStore_producesValidArchive() throws IOException {
    assertThat(importInto(InMemStore.create(), export()).orThrow()).isEqualTo(imported(0, 0));
  }

  @Test
  void export_unselectedScopes_areOmitted() throws IOException {
    write("mine", 5, 1);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ExportReport report =
        export(
            new Archives.Content(List.of(), Map.of(), _ -> false, Optional.empty(), true),
            out,
            (_, _) -> {});
    assertThat(report).isEqualTo(new ExportReport(0, 0, List.of(), false, 0));
    assertThat(importInto(InMemStore.create(), out.toByteArray()).orThrow().blocks()).isZero();
  }

  @Test
  void progress_increasesToOneHundredPercent() throws IOException {
    write("doc", 2_500, 1);
    List<Long> percentages = new ArrayList<>();
    List<Integer> written = new ArrayList<>();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    export(
        StoreArchives.everything(),
        out,
        (position, total) -> {
          percentages.add(100 * position / total);
          written.add(out.size());
        });
    assertThat(percentages).isSorted().endsWith(100L).hasSizeGreaterThan(2);
    assertThat(written).as("scanning the store takes as long as writing").startsWith(0, 0);
    percentages.clear();
    try (var copy = new StoreArchives(InMemStore.create())) {
      copy.archives()
          .take(
              new ByteArrayInputStream(out.toByteArray()),
              (position, total) -> percentages.add(100 * position / total))
          .orThrow();
    }
    assertThat(percentages).isSorted().endsWith(100L).hasSizeGreaterThan(2);
  }

  @Test
  void import_truncatedArchive_isRejectedButRetainsBlocksAndCanResume() throws IOException {
    write("doc", 2_600, 1);
    byte[] archive = export();
    Store copy = InMemStore.create();
    int before = 0;
    for (int cut = 0; cut < archive.length; cut += archive.length / 9) {
      Decoded<ImportReport> result = importInto(copy, Arrays.copyOf(archive, cut));
      assertThat(result.refusal().orElseThrow()).hasLineCount(1);
      assertThat(blocksOf(copy).size()).isGreaterThanOrEqualTo(before);
      before = blocksOf(copy).size();
    }
    assertThat(before).isPositive();
    ImportReport report = importInto(copy, archive).orThrow();
    assertThat(report.added()).isEqualTo(report.blocks() - before);
    assertSameContents(store, copy);
  }

  @Test
  void import_truncatedAtAnyByte_isRejected() throws IOException {
    write("doc", 3, 1);
    byte[] archive = export();
    for (int cut = 0; cut < archive.length; cut++) {
      assertThat(importInto(InMemStore.create(), Arrays.copyOf(archive, cut)).value())
          .as("%d", cut)
          .isEmpty();
    }
  }

  @Test
  void import_bitFlippedInAnyByte_isRejected() throws IOException {
    write("doc", 4, 1);
    byte[] archive = export();
    for (int position = 0; position < archive.length; position++) {
      byte[] corrupt = archive.clone();
      corrupt[position] ^= (byte) (1 << (position % 8));
      Store copy = InMemStore.create();
      assertThat(importInto(copy, corrupt).value()).as("byte %d", position).isEmpty();
      assertThat(blocksOf(copy)).isSubsetOf(blocksOf(store));
    }
  }

  @Test
  void import_trailingBytes_isRejected() throws IOException {
    write("doc", 4, 1);
    byte[] archive = export();
    byte[] extended = Arrays.copyOf(archive, archive.length + 40);
    assertThat(importInto(InMemStore.create(), extended).value()).isEmpty();
  }

  @Test
  void import_randomBytes_isRejectedWithOneLineMessage() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      byte[] garbage = new byte[random.nextInt(200)];
      random.nextBytes(garbage);
      assertThat(importInto(InMemStore.create(), garbage).refusal().orElseThrow()).hasLineCount(1);
    }
  }

  @Test
  void export_everyBlockIsReachableFromRoot() throws IOException {
    write("doc", 1_500, 1);
    write("other", 20, 2);
    CarReader car = CarReader.open(new ByteArrayInputStream(export())).orThrow();
    Map<Cid, byte[]> sections = new HashMap<>();
    for (Optional<CarBlock> next = car.next().orThrow();
        next.isPresent();
        next = car.next().orThrow()) {
      sections.put(next.get().cid(), next.get().bytes());
    }
    Set<Cid> reached = new HashSet<>();
    Deque<Cid> toVisit = new ArrayDeque<>(car.roots());
    while (!toVisit.isEmpty()) {
      Cid cid = toVisit.pop();
      if (reached.add(cid)) {
        assertThat(sections).containsKey(cid);
        collectLinks(DagCbor.decode(sections.get(cid), 1 << 22).orThrow(), toVisit);
      }
    }
    assertThat(reached).isEqualTo(sections.keySet());
  }

  private static void collectLinks(Value value, Deque<Cid> into) {
    if (value instanceof Value.Link link) {
      into.push(link.cid());
    } else if (value instanceof Value.ListValue list) {
      list.values().forEach(item -> collectLinks(item, into));
    } else if (value instanceof Value.MapValue map) {
      map.entries().values().forEach(item -> collectLinks(item, into));
    }
  }

  @Test
  void import_blocksNotCoveredBySignature_isRejected() throws IOException {
    DocumentName name = Histories.name("doc");
    SignedBlock signed = new Histories(name).next(1);
    loader.add(name, new SignedBlock(signed.block(), Optional.empty()));
    loader.finish();
    Store copy = InMemStore.create();
    assertThat(importInto(copy, export()).refusal().orElseThrow())
        .contains("1 blocks lack a signature");
    assertThat(blocksOf(copy)).isEmpty();
  }

  @Test
  void import_invalidSignature_isRejected() throws IOException {
    DocumentName name = Histories.name("doc");
    SignedBlock one = new Histories(name).next(1);
    SignedBlock other = new Histories(Histories.name("x")).next(2);
    loader.add(name, new SignedBlock(one.block(), other.signature()));
    loader.finish();
    assertThat(importInto(InMemStore.create(), export()).refusal().orElseThrow())
        .contains("signature");
  }
}
