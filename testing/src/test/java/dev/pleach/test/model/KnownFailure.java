package dev.pleach.test.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes one line of {@code known-failures.txt}.
 *
 * @param features a scenario with all of these features may violate the invariants
 * @param exampleFeatures the features of a scenario that violates the first invariant
 * @param exampleSeed the seed of that scenario
 */
record KnownFailure(
    Set<Feature> features,
    List<Invariant> invariants,
    Set<Feature> exampleFeatures,
    long exampleSeed) {
  static final List<KnownFailure> ALL = read();

  private static List<KnownFailure> read() {
    try (InputStream in = KnownFailure.class.getResourceAsStream("/known-failures.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(KnownFailure::parse)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static KnownFailure parse(String line) {
    String[] words = line.split("\\s+", -1);
    return new KnownFailure(
        Feature.parse(words[0]),
        Stream.of(words[1].split(",", -1)).map(Invariant::valueOf).toList(),
        Feature.parse(words[2]),
        Long.parseLong(words[3]));
  }

  static boolean isKnown(Set<Feature> features, Invariant invariant) {
    return ALL.stream()
        .anyMatch(
            known -> known.invariants.contains(invariant) && features.containsAll(known.features));
  }
}
