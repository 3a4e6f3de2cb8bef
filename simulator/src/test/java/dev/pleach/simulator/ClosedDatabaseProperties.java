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

/** Whatever the members of a closed database do, in whatever order they hear of it. */
class ClosedDatabaseProperties {
  @Provide
  Arbitrary<List<Integer>> stories() {
    return stories(false);
  }

  @Provide
  Arbitrary<List<Integer>> storiesWithLimitedReaders() {
    return stories(true);
  }

  private static Arbitrary<List<Integer>> stories(boolean limitsReaders) {
    return ClosedStory.anyMove(limitsReaders)
        .list()
        .ofMinSize(5)
        .ofMaxSize(80)
        .withSizeDistribution(RandomDistribution.uniform());
  }

  @Property(tries = 40, edgeCases = EdgeCasesMode.NONE)
  void everybodyComesToTheSame_andLosesNothing(@ForAll("stories") List<Integer> moves) {
    ClosedStory.tell(moves);
  }

  @Tag("soak")
  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void manyMoreStories_endSoAsWell(@ForAll("stories") List<Integer> moves) {
    ClosedStory.tell(moves);
  }

  @Property(tries = 30, edgeCases = EdgeCasesMode.NONE)
  void limitedReaders_seeAllOfTheirCollections_andGetNoOtherKey(
      @ForAll("storiesWithLimitedReaders") List<Integer> moves) {
    ClosedStory.tell(moves);
  }

  @Tag("soak")
  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void manyMoreWithLimitedReaders_endSoAsWell(
      @ForAll("storiesWithLimitedReaders") List<Integer> moves) {
    ClosedStory.tell(moves);
  }

  /**
   * An admin takes somebody out, and the owner the admin, apart from that: what was written between
   * is sealed under a key that the first has not got.
   */
  @Test
  void readerWhoLacksAKey_getsIt_thoughNobodyWrites() {
    ClosedStory.tell(List.of(4_132, 8_822, 812, 6_512, 1_748), false);
  }

  @Test
  void diskThatIsAwayRightAfterAStart_failsAnEditInsteadOfLeavingItOpen() {
    ClosedStory.tell(
        List.of(
            36, 3021, 4641, 10833, 8137, 2829, 4319, 9806, 8822, 13399, 1024, 1848, 9348, 8174,
            1741));
  }

  /** One story again, by the command that a failure names. */
  @Test
  @EnabledIfSystemProperty(named = "pleach.simulator.story", matches = ".+")
  void oneStory() {
    ClosedStory.tell(
        Stream.of(System.getProperty("pleach.simulator.story").split(","))
            .map(Integer::valueOf)
            .toList());
  }
}
