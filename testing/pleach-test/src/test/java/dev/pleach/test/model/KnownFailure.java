package dev.pleach.test.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes one line of {@code known-failures.txt}.
 *
 * @param id the id of the fault in docs/reference/known-faults.md, such as {@code KF-4}
 * @param cause the fault, which may violate the invariants
 * @param exampleFeatures the features of a scenario that violates the first invariant
 * @param exampleSeed the seed of that scenario, or empty if {@link KnownFailureScripts} has its
 *     steps
 */
record KnownFailure(
    String id,
    Cause cause,
    List<Invariant> invariants,
    Set<Feature> exampleFeatures,
    OptionalLong exampleSeed) {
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
        words[1],
        Cause.valueOf(words[0]),
        Stream.of(words[2].split(",", -1)).map(Invariant::valueOf).toList(),
        Feature.parse(words[3]),
        words[4].equals("script")
            ? OptionalLong.empty()
            : OptionalLong.of(Long.parseLong(words[4])));
  }

  /** Returns the id and the name of a cause. */
  static String describe(Cause cause) {
    return ALL.stream()
        .filter(known -> known.cause == cause)
        .map(known -> known.id + " " + cause)
        .findFirst()
        .orElse(cause.name());
  }

  Outcome executeScript() {
    return Script.execute(exampleFeatures, script -> KnownFailureScripts.perform(cause, script));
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
