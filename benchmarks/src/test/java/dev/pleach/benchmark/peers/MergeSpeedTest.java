package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that merging does not become 50 % slower. The processor time is measured relative to an
 * earlier build, which merges the same history in alternation, so the machine and its load have
 * little effect. A baseline of unrelated code would not do: its ratio to the merge differs by 40 %
 * between machines.
 */
@Tag("long")
class MergeSpeedTest {
  private static final Path EARLIER_BUILD =
      Path.of(System.getProperty("pleach.root"), "target", "earlier-build", "a2c60a867");
  private static final int EDITS = 10_000;
  private static final int WARMUPS = 30;
  private static final int ROUNDS = 31;

  /**
   * The allowed slowdown. A 50 % regression is a factor of 1.5, and a busy machine changes a median
   * by less than 1.2.
   */
  private static final double SLOWDOWN_MAX = 1.35;

  /** A merge that each class loader runs with its own build. */
  public static final class Merge implements Supplier<String> {
    private final InternalMerge merge;

    public Merge(String shape, boolean isOneByOne) {
      History history =
          switch (shape) {
            case "one writer" -> TypingHistoryGenerator.singleWriter(EDITS);
            case "two writers" -> TypingHistoryGenerator.liveCollaboration(EDITS);
            case "long branches" -> TypingHistoryGenerator.offlineBranches(EDITS);
            default -> throw new IllegalArgumentException(shape);
          };
      merge = new InternalMerge(history, isOneByOne);
    }

    @Override
    public String get() {
      return merge.run();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "one writer, true",
    "two writers, true",
    "two writers, false",
    "long branches, false"
  })
  void merge_comparedWithTheEarlierBuild_hasNotRegressed(String shape, boolean isOneByOne)
      throws Exception {
    assumeTrue(
        Files.isDirectory(EARLIER_BUILD), "the earlier build is missing: run .ci/earlier-build");
    try (Stream<Path> jars = Files.list(EARLIER_BUILD);
        URLClassLoader earlier = newLoader(jars);
        URLClassLoader current = newLoader(Stream.empty())) {
      assertThat(earlier.getResource("dev/pleach/crdt/DocumentCrdt.class").toString())
          .contains("earlier-build");
      assertSpeed(newMerge(current, shape, isOneByOne), newMerge(earlier, shape, isOneByOne));
    }
  }

  /** Returns an isolated loader that searches some jars before the class path. */
  private static URLClassLoader newLoader(Stream<Path> jars) throws IOException {
    Stream<Path> classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(Path::of);
    List<URL> urls = new ArrayList<>();
    for (Path entry : Stream.concat(jars, classPath).toList()) {
      urls.add(entry.toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private static Supplier<?> newMerge(ClassLoader loader, String shape, boolean isOneByOne)
      throws ReflectiveOperationException {
    return (Supplier<?>)
        loader
            .loadClass(Merge.class.getName())
            .getConstructor(String.class, boolean.class)
            .newInstance(shape, isOneByOne);
  }

  private static void assertSpeed(Supplier<?> merge, Supplier<?> baseline) {
    List<Double> ratios = new ArrayList<>();
    for (int i = -WARMUPS; i < ROUNDS; i++) {
      long start = nanos();
      Object expected = baseline.get();
      long between = nanos();
      Object merged = merge.get();
      long end = nanos();
      assertThat(merged).isEqualTo(expected).isNotEqualTo("");
      if (i >= 0) {
        ratios.add((double) (end - between) / (between - start));
      }
    }
    Collections.sort(ratios);
    double ratio = ratios.get(ROUNDS / 2);
    System.out.printf(Locale.ROOT, "merging: %.2f times the earlier build%n", ratio);
    assertThat(ratio)
        .as("merging takes %.2f times as long as in the earlier build", ratio)
        .isLessThan(SLOWDOWN_MAX);
  }

  private static long nanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
