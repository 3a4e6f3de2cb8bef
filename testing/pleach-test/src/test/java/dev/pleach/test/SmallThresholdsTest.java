package dev.pleach.test;

import static dev.pleach.test.ShopApp.add;
import static dev.pleach.test.ShopApp.count;
import static dev.pleach.test.ShopApp.shop;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.port.Batch;
import dev.pleach.replica.internal.Thresholds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a few edits reach the code for large data only with small thresholds. */
class SmallThresholdsTest {
  private static final String PACKS = "pack";
  private static final String SMALL_BODIES = "b";

  private final TestNetwork network = TestNetwork.of(3);
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");
  private final List<Batch> batchesOfBob = new ArrayList<>();

  @AfterEach
  void close() {
    network.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sixEdits_smallThresholds_expandAndPackTheDocument(boolean isSmall) {
    start(isSmall);
    addSixTimes();

    boolean isExpanded =
        batchesOfBob.stream()
            .flatMap(batch -> batch.indexRows().stream())
            .anyMatch(row -> row.index().equals(SMALL_BODIES) && row.value().isEmpty());
    assertThat(isExpanded).isEqualTo(isSmall);
    assertThat(!rowsPerCommit(PACKS).isEmpty()).isEqualTo(isSmall);
  }

  @Test
  void insertMany_smallThresholds_isReceivedInSeveralBatches() {
    start(true);
    insertForty();

    assertThat(rowsPerCommit(SMALL_BODIES))
        .hasSizeGreaterThan(1)
        .anyMatch(documents -> documents > Thresholds.SMALL.receivedBatchMax());
  }

  @Test
  void insertMany_defaultThresholds_isReceivedInOneBatch() {
    start(false);
    insertForty();

    assertThat(rowsPerCommit(SMALL_BODIES)).containsExactly(40L);
  }

  @Test
  void restart_otherThresholds_readsAndExtendsTheHistory() {
    start(false);
    for (Thresholds next : List.of(Thresholds.SMALL, Thresholds.DEFAULT, Thresholds.SMALL)) {
      addSixTimes();
      network.environment().setThresholds(next);
      ann.restart();
    }
    addSixTimes();

    assertThat(count(bob)).isEqualTo(25);
  }

  private void start(boolean isSmall) {
    if (isSmall) {
      NetworkInspector.useSmallThresholds(network);
      network.devices().forEach(TestDevice::restart);
    }
    add(ann, 1);
    shop(bob);
    network.assertConverged();
    NetworkInspector.onCommit(
        network,
        (disk, batch) -> {
          if (disk.equals(bob.disk())) {
            batchesOfBob.add(batch);
          }
        });
  }

  private void addSixTimes() {
    IntStream.range(0, 6).forEach(i -> add(ann, 1));
    network.assertConverged();
  }

  private void insertForty() {
    network.setFrameDelay(Duration.ofMillis(5), Duration.ofMillis(5));
    shop(ann)
        .collection("stock")
        .insertMany(IntStream.range(0, 40).mapToObj(i -> Document.of("_id", i)).toList());
    network.assertConverged();
  }

  private List<Long> rowsPerCommit(String table) {
    return batchesOfBob.stream()
        .map(batch -> batch.indexRows().stream().filter(row -> row.index().equals(table)).count())
        .filter(rows -> rows > 0)
        .toList();
  }
}
