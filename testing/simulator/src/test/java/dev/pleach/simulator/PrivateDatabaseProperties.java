package dev.pleach.simulator;

import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Tests that the devices of a private database converge and lose no data, for any actions of the
 * members and any order of delivery.
 */
@org.junit.jupiter.api.Tag("long")
@Tag("long")
@org.junit.jupiter.api.Tag("extended")
@Tag("extended")
class PrivateDatabaseProperties {
  @Provide("scenarios")
  Arbitrary<List<Integer>> scenarios() {
    return scenarios(false);
  }

  @Provide("scenariosWithLimitedReaders")
  Arbitrary<List<Integer>> scenariosWithLimitedReaders() {
    return scenarios(true);
  }

  private static Arbitrary<List<Integer>> scenarios(boolean limitsReaders) {
    return PrivateDatabaseScenario.anyStep(limitsReaders)
        .list()
        .ofMinSize(5)
        .ofMaxSize(80)
        .withSizeDistribution(RandomDistribution.uniform());
  }

  @Property(tries = 40, edgeCases = EdgeCasesMode.NONE)
  void randomScenario_allDevicesConvergeWithoutDataLoss(@ForAll("scenarios") List<Integer> steps) {
    PrivateDatabaseScenario.runScenario(steps);
  }

  @Tag("soak")
  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void manyRandomScenarios_allDevicesConvergeWithoutDataLoss(
      @ForAll("scenarios") List<Integer> steps) {
    PrivateDatabaseScenario.runScenario(steps);
  }

  @Property(tries = 30, edgeCases = EdgeCasesMode.NONE)
  void limitedReaders_seeTheirCollectionsAndReceiveNoOtherKeys(
      @ForAll("scenariosWithLimitedReaders") List<Integer> steps) {
    PrivateDatabaseScenario.runScenario(steps);
  }

  @Tag("soak")
  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void limitedReaders_manyScenarios_seeOnlyTheirCollections(
      @ForAll("scenariosWithLimitedReaders") List<Integer> steps) {
    PrivateDatabaseScenario.runScenario(steps);
  }

  /**
   * An admin removes a device while the owner concurrently revokes the admin. The data written in
   * between is encrypted with a key that the first device does not have.
   */
  @Test
  void readerLacksAKey_noFurtherWrites_receivesTheKey() {
    PrivateDatabaseScenario.runScenario(List.of(4_132, 8_822, 812, 6_512, 1_748), false);
  }

  @Test
  void edit_diskUnavailableRightAfterStart_failsInsteadOfHanging() {
    PrivateDatabaseScenario.runScenario(
        List.of(
            36, 3021, 4641, 10833, 8137, 2829, 4319, 9806, 8822, 13399, 1024, 1848, 9348, 8174,
            1741));
  }

  /**
   * Regression test: a member log that was ahead of the store caused new keys to be written
   * endlessly.
   */
  @Test
  void receivedEntry_commitFails_isRemovedFromMemberLog() {
    runScenario(
        "338,8202,9464,9466,14019,5511,8853,3421,14140,4411,9287,842,13147,9395,1740"
            + ",10126,14484,14947,1757,1400,13328,14024,2156,1639,13771,14827,9801,14145,5"
            + "938,6883,852,14003,4043,14516,1364,13913,1546,3578,1060,1929,8739,2416,3161"
            + ",13360,14054,1609,1664,14522,383,14943,1575,11337,6199,13203,13315,8889,169"
            + "2,9641,11429,6209,13526,1383,10699,9393,1587,3446,1105,1734,4115,11756,1128"
            + "9,14141,1622,3897,1575,2412,3763,1434,65,14620");
  }

  private static void runScenario(String steps) {
    PrivateDatabaseScenario.runScenario(Stream.of(steps.split(",")).map(Integer::valueOf).toList());
  }

  /** Replays one scenario, using the command from a failure message. */
  @Test
  @EnabledIfSystemProperty(named = "pleach.simulator.story", matches = ".+")
  void replayScenarioFromSystemProperty() {
    runScenario(System.getProperty("pleach.simulator.story"));
  }
}
