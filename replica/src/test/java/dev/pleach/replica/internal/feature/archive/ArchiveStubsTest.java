package dev.pleach.replica.internal.feature.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.internal.CarBlock;
import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.car.internal.CarWriter;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.replica.Histories;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ArchiveStubsTest {
  private final DocumentName name = Histories.name("purged");
  private final Histories histories = new Histories(name);
  private final SignedBlock first = histories.next(1);
  private final SignedBlock second = histories.next(1);
  private final SignedBlock stub = new SignedBlock(first.block().toStub(), first.signature());

  private byte[] write(List<SignedBlock> blocks) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new ArchiveWriter(visitor -> blocks.forEach(one -> visitor.accept(name, one)), (at, of) -> {})
        .write(List.of(), Map.of(), chunks -> {}, blocks.size(), 0, out);
    return out.toByteArray();
  }

  private static CarReader open(byte[] archive) throws IOException {
    return CarReader.open(new ByteArrayInputStream(archive)).orThrow();
  }

  private static List<CarBlock> sections(byte[] archive) throws IOException {
    CarReader car = open(archive);
    List<CarBlock> sections = new ArrayList<>();
    for (Optional<CarBlock> at = car.next().orThrow(); at.isPresent(); at = car.next().orThrow()) {
      sections.add(at.get());
    }
    return sections;
  }

  private void assertIsStub(SignedBlock read) {
    assertThat(read.block().isStub()).isTrue();
    assertThat(read.block().cid()).isEqualTo(first.block().cid());
    assertThat(read.signature()).isEqualTo(first.signature());
  }

  @Test
  void write_withStub_isValidCar() throws IOException {
    byte[] archive = write(List.of(stub, second));

    assertThat(sections(archive)).allMatch(one -> one.cid().equals(Cid.ofDagCbor(one.bytes())));
    List<SignedBlock> read = new ArchiveReader(open(archive)).nextList().get(0).blocks();
    assertIsStub(read.get(0));
    assertThat(read.get(1)).isEqualTo(second);
  }

  @Test
  void read_stubInVersion1_isRejected() throws IOException {
    List<CarBlock> sections = sections(write(List.of(stub, second)));
    byte[] list =
        new String(sections.get(1).bytes(), StandardCharsets.ISO_8859_1)
            .replace("items", "parts")
            .getBytes(StandardCharsets.ISO_8859_1);
    sections.set(1, new CarBlock(Cid.ofDagCbor(list), list));
    Optional<Cid> last = Optional.of(Cid.ofDagCbor(list));
    byte[] root =
        new ArchiveFormat.Manifest(last, 2, 1, List.of(), 1, Map.of(), 1, Map.of(), Set.of())
            .encode();
    sections.set(0, new CarBlock(Cid.ofDagCbor(root), root));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    CarWriter car = CarWriter.begin(out, List.of(Cid.ofDagCbor(root)));
    for (CarBlock section : sections) {
      car.add(section.cid(), section.bytes());
    }
    assertThatThrownBy(new ArchiveReader(open(out.toByteArray()))::nextList)
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("is a stub");
  }

  @Test
  void spool_stubInTemporaryFile_remainsStub() throws IOException {
    try (BlockSpool spool = new BlockSpool(bytes -> {}, 1)) {
      spool.add(new BlockRun(name, Collections.nCopies(20_000, second)));
      long position = spool.end();
      spool.add(new BlockRun(name, List.of(stub)));
      assertThat(spool.end() - position).as("bytes in the file").isGreaterThan(1);
      spool.read(position, run -> assertIsStub(run.blocks().get(0)));
    }
  }
}
