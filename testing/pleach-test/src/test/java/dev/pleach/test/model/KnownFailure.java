package dev.pleach.test.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes one line of {@code known-failures.txt}.
 *
 * @param cause the fault, which may violate the invariants
 * @param exampleFeatures the features of a scenario that violates the first invariant
 * @param exampleSeed the seed of that scenario
 */
record KnownFailure(
    Cause cause, List<Invariant> invariants, Set<Feature> exampleFeatures, long exampleSeed) {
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
        Cause.valueOf(words[0]),
        Stream.of(words[1].split(",", -1)).map(Invariant::valueOf).toList(),
        Feature.parse(words[2]),
        Long.parseLong(words[3]));
  }

  Violation example() {
    return new Violation(invariants.get(0), Optional.of(cause));
  }

  static boolean isKnown(Violation violation) {
    return ALL.stream()
        .anyMatch(
            known ->
                violation.cause().equals(Optional.of(known.cause))
                    && known.invariants.contains(violation.invariant()));
  }
}
