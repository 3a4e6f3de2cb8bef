package dev.pleach.dag.sync.internal;

import static dev.pleach.dag.sync.internal.SyncSimulation.MILLI;
import static dev.pleach.dag.sync.internal.SyncSimulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that Bob receives stubs again that he has refused, as he does without their purge record.
 */
class RefusedStubsTest {
  private final SyncSimulation simulation = new SyncSimulation(1);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");
  private final DocumentName name = atAlice.name("purged");

  RefusedStubsTest() {}

  private List<SignedBlock> writeAtAlice(int count) {
    return IntStream.range(0, count).mapToObj(i -> alice.write(atAlice, name, 10)).toList();
  }

  /** Writes a history with a stub, of which Bob has the given number of first blocks. */
  private void writePurged(int blocks, int common) {
    List<SignedBlock> written = writeAtAlice(blocks);
    written.subList(0, common).forEach(block -> bob.store(atBob, name, block));
    atAlice.document(name).purge(written.get(common).block().cid());
  }

  /** Refuses the first delivery, and returns a list that receives the times of all deliveries. */
  private List<Long> refuseOnce() {
    List<Long> times = new ArrayList<>();
    bob.refusal = delivery -> times.isEmpty() && times.add(simulation.now);
    bob.onDelivery =
        delivery -> {
          if (!times.isEmpty() && simulation.now > times.get(0)) {
            times.add(simulation.now);
          }
        };
    return times;
  }

  private void assertRepeatedWithin(List<Long> times, long millis) {
    simulation.run(20 * SECOND);
    assertThat(times.get(1) - times.get(0)).isLessThanOrEqualTo(millis * MILLI);
    assertThat(atBob.document(name).cids()).isEqualTo(atAlice.document(name).cids());
    assertThat(simulation.faults).isEmpty();
  }

  /** The cases are a new document, newer blocks, a large new document, and an exchange. */
  @ParameterizedTest
  @CsvSource({"3, 0, 6000", "4, 1, 400", "260, 0, 6000", "100, 1, 5200"})
  void refusal_afterComparison_isRepeated(int blocks, int common, long millis) {
    writePurged(blocks, common);
    List<Long> times = refuseOnce();
    simulation.connect("alice", "bob");
    assertRepeatedWithin(times, millis);
  }

  @ParameterizedTest
  @CsvSource({"0, 2000", "1, 400"})
  void refusal_ofLivePush_isRepeated(int common, long millis) {
    writeAtAlice(common);
    simulation.connect("alice", "bob");
    simulation.run(10 * SECOND);
    List<Long> times = refuseOnce();
    simulation.write("alice", atAlice, name, 5);
    assertRepeatedWithin(times, millis);
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "4, 1", "260, 0", "100, 1"})
  @Tag("long")
  @Tag("extended")
  void refusal_forAnHour_countsAsNoFault(int blocks, int common) {
    writePurged(blocks, common);
    bob.refusal = delivery -> true;
    simulation.connect("alice", "bob");
    simulation.run(3_600 * SECOND);
    assertThat(simulation.faults).isEmpty();
  }

  /** Scopes of 20 documents are compared by a list, and scopes of 200 documents by a sketch. */
  @ParameterizedTest
  @CsvSource({
    "20, 11, alice, bob",
    "20, 11, bob, alice",
    "200, 8, alice, bob",
    "200, 8, bob, alice"
  })
  @Tag("long")
  @Tag("extended")
  void push_unknownDocuments_areInAscendingOrder(
      int common, int type, String dialler, String listener) {
    for (int i = 0; i < common + 20; i++) {
      DocumentName one = atAlice.name("d" + i);
      SignedBlock block = alice.write(atAlice, one, 1);
      if (i < common) {
        bob.store(atBob, one, block);
      }
    }
    List<DocumentId> pushed = new ArrayList<>();
    bob.onDelivery = delivery -> pushed.add(delivery.document());
    simulation.connect(dialler, listener);
    simulation.run(5 * SECOND);
    assertThat(simulation.typesSent()).contains(type);
    assertThat(pushed).hasSize(20).isSorted();
  }
}
