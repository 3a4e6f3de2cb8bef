package dev.pleach.replica.internal.feature.archive;

import static dev.pleach.replica.StoreArchives.export;
import static dev.pleach.replica.StoreArchives.importInto;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.ArchiveVersion;
import dev.pleach.dag.car.internal.CarBlock;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.car.internal.CarWriter;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.Store;
import dev.pleach.replica.ForkedHistories;
import dev.pleach.replica.Histories;
import dev.pleach.replica.internal.ImportReport;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the import of archives whose hashes are valid but whose parts were omitted, duplicated,
 * moved or changed. Such an archive is either rejected or imported. In both cases the store stays
 * consistent and can still import the original archive.
 */
@Tag("long")
class RearrangedArchiveTest {
  /** A list and the sections that follow it. */
  private record Run(ArchiveFormat.BlockList list, List<CarBlock> sections) {}

  private static Store original(long seed) {
    Random random = new Random(seed);
    ReceiverFixture side = new ReceiverFixture();
    List<SignedBlock> all = ForkedHistories.generate(random, 5 + random.nextInt(25));
    ForkedHistories.packs(random, all).forEach(side::deliver);
    StoreLoader loader = new StoreLoader(side.store);
    for (String id : List.of("one", "other")) {
      DocumentName name = Histories.name(id);
      Histories histories = new Histories(name);
      for (int i = 0; i < 4; i++) {
        loader.add(name, histories.next(1 + random.nextInt(2)));
      }
    }
    loader.finish();
    return side.store;
  }

  private static List<Run> runs(byte[] archive) throws IOException {
    CarReader car = CarReader.open(new ByteArrayInputStream(archive)).orThrow();
    ArchiveFormat.Manifest.decode(car.next().orThrow().orElseThrow().bytes()).orThrow();
    List<Run> runs = new ArrayList<>();
    Optional<CarBlock> next = car.next().orThrow();
    while (next.isPresent()) {
      ArchiveFormat.BlockList list =
          ArchiveFormat.BlockList.decode(next.get().bytes(), ArchiveVersion.CURRENT).orThrow();
      List<CarBlock> following = new ArrayList<>();
      for (int i = 0; i < list.blocks(); i++) {
        following.add(car.next().orThrow().orElseThrow());
      }
      runs.add(new Run(list, following));
      next = car.next().orThrow();
    }
    return runs;
  }

  /** Splits each part of each list into two lists. */
  private static List<Run> split(List<Run> runs) {
    List<Run> smaller = new ArrayList<>();
    for (Run run : runs) {
      int at = 0;
      for (ArchiveFormat.Part part : run.list().parts()) {
        int end = at + part.links().size();
        int middle = at + part.links().size() / 2;
        if (middle > at) {
          smaller.add(run(List.of(part(part, 0, middle - at)), run.sections().subList(at, middle)));
        }
        smaller.add(
            run(List.of(part(part, middle - at, end - at)), run.sections().subList(middle, end)));
        at = end;
      }
    }
    return smaller;
  }

  private static Run run(List<ArchiveFormat.Part> parts, List<CarBlock> sections) {
    return new Run(new ArchiveFormat.BlockList(parts, Optional.empty()), new ArrayList<>(sections));
  }

  private static ArchiveFormat.Part part(ArchiveFormat.Part part, int from, int to) {
    List<ArchiveFormat.PositionedSignature> signatures =
        part.signatures().stream()
            .filter(one -> one.position() >= from && one.position() < to)
            .map(
                one ->
                    new ArchiveFormat.PositionedSignature(one.position() - from, one.signature()))
            .toList();
    return new ArchiveFormat.Part(part.name(), part.links().subList(from, to), signatures);
  }

  private static void rearrange(Random random, List<Run> runs) {
    int at = random.nextInt(runs.size());
    Run run = runs.get(at);
    switch (random.nextInt(8)) {
      case 0 -> runs.remove(at);
      case 1 -> runs.add(at, run);
      case 2 -> Collections.swap(runs, at, random.nextInt(runs.size()));
      case 3 -> Collections.shuffle(runs, random);
      case 4 -> run.sections().remove(random.nextInt(run.sections().size()));
      case 5 -> Collections.shuffle(run.sections(), random);
      case 6 -> runs.set(at, changed(run, RearrangedArchiveTest::unsigned));
      default -> runs.set(at, changed(run, RearrangedArchiveTest::renamed));
    }
    if (runs.isEmpty()) {
      runs.add(run);
    }
  }

  private static Run changed(Run run, UnaryOperator<ArchiveFormat.Part> change) {
    return run(run.list().parts().stream().map(change).toList(), run.sections());
  }

  private static ArchiveFormat.Part unsigned(ArchiveFormat.Part part) {
    return new ArchiveFormat.Part(part.name(), part.links(), List.of());
  }

  private static ArchiveFormat.Part renamed(ArchiveFormat.Part part) {
    DocumentName name = part.name();
    return new ArchiveFormat.Part(
        new DocumentName(name.scope(), name.rootType() + 1, name.idHash()),
        part.links(),
        part.signatures());
  }

  private static byte[] write(List<Run> runs, long documents) throws IOException {
    List<CarBlock> sections = new ArrayList<>();
    Optional<Cid> last = Optional.empty();
    long blocks = 0;
    for (Run run : runs) {
      byte[] list = new ArchiveFormat.BlockList(run.list().parts(), last).encode();
      last = Optional.of(Cid.ofDagCbor(list));
      blocks += run.list().blocks();
      sections.add(new CarBlock(last.get(), list));
      sections.addAll(run.sections());
    }
    byte[] root =
        new ArchiveFormat.Manifest(
                last,
                blocks,
                runs.size(),
                List.of(),
                documents,
                Map.of(),
                ArchiveVersion.CURRENT,
                Map.of(),
                Set.of())
            .encode();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    CarWriter car = CarWriter.begin(out, List.of(Cid.ofDagCbor(root)));
    car.add(Cid.ofDagCbor(root), root);
    for (CarBlock section : sections) {
      car.add(section.cid(), section.bytes());
    }
    return out.toByteArray();
  }

  private static void assertSame(Store copy, Store original, long seed) {
    StoredMarks.logicalView(original)
        .heads()
        .forEach(
            (document, heads) ->
                assertThat(StoredMarks.logicalView(copy).heads().heads(document))
                    .as("seed %d", seed)
                    .isEqualTo(heads));
    assertThat(ReceiverFixture.acceptedCids(copy))
        .isEqualTo(ReceiverFixture.acceptedCids(original));
    assertThat(StoreCheck.run(copy, count -> {}).findings()).as("seed %d", seed).isEmpty();
  }

  @Test
  void import_archiveSplitIntoSmallerLists_givesSameStore() throws IOException {
    for (long seed = 0; seed < 20; seed++) {
      Store original = original(seed);
      Store copy = InMemStore.create();
      importInto(copy, write(split(runs(export(original))), 3)).orThrow();
      assertSame(copy, original, seed);
    }
  }

  @Test
  void import_rearrangedArchive_leavesStoreConsistent() throws IOException {
    int imported = 0;
    for (long seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      Store original = original(seed % 20);
      List<Run> runs = split(runs(export(original)));
      for (int i = random.nextInt(3); i >= 0; i--) {
        rearrange(random, runs);
      }
      Store copy = InMemStore.create();
      Decoded<ImportReport> report = importInto(copy, write(runs, 3));
      imported += report.value().isPresent() ? 1 : 0;
      assertThat(StoreCheck.run(copy, count -> {}).findings()).as("seed %d", seed).isEmpty();
      importInto(copy, export(original)).orThrow();
      assertSame(copy, original, seed);
    }
    assertThat(imported).isPositive();
  }
}
