package dev.pleach.test.model;

import dev.pleach.simulator.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Describes a run completely: the same scenario always gives the same outcome. */
record Scenario(long seed, Set<Feature> features, List<Operation> operations) {
  static final int OPERATIONS = Integer.getInteger("pleach.model.steps", 50);

  private static final double SEQUENTIAL_SHARE = 0.1;
  private static final double RULES_SHARE = 0.1;

  /** Lower seeds never draw stored rules, so that the fixed seeds keep their steps. */
  static final int FIRST_SEED_WITH_RULES = 3_000;

  /** Lower seeds never draw {@link Feature#ACCOUNTS}, for the same reason. */
  static final int FIRST_SEED_WITH_ACCOUNTS = 6_000;

  /** Lower seeds never draw {@link Feature#HOST_LOSS}. */
  static final int FIRST_SEED_WITH_HOST_LOSS = 12_000;

  /** Lower seeds never draw {@link Feature#JOINS}. */
  static final int FIRST_SEED_WITH_JOINS = 15_000;

  /** Lower seeds never draw {@link Feature#STORAGE}. */
  static final int FIRST_SEED_WITH_STORAGE = 18_000;

  /** Lower seeds never draw {@link Feature#THEFT}. */
  static final int FIRST_SEED_WITH_THEFT = 21_000;

  /** Lower seeds never watch the sync state, because a listener makes a device ask its peers. */
  static final int FIRST_SEED_WITH_STATUS_BARS = 24_000;

  /** Lower seeds never draw {@link Feature#HOST_SCANS}. */
  static final int FIRST_SEED_WITH_SCANS = 27_000;

  /** Lower seeds never draw {@link Feature#LATE_LINK}. */
  static final int FIRST_SEED_WITH_LATE_LINKS = 30_000;

  private static final double ACCOUNTS_SHARE = 0.25;
  private static final double JOINS_SHARE = 0.2;
  private static final double STORAGE_SHARE = 0.2;
  private static final double THEFT_SHARE = 0.12;
  private static final double SCANS_SHARE = 0.12;

  /** The features that make a scenario several times slower, mostly because much time passes. */
  private static final Set<Feature> SLOW_FEATURES =
      EnumSet.of(
          Feature.ATTACHMENTS,
          Feature.BACKUPS,
          Feature.FOLDER,
          Feature.HOSTING,
          Feature.FULL_DISK,
          Feature.CLOCKS,
          Feature.FRAME_LOSS);

  /**
   * An action with its own seed, so that removing other operations does not change its arguments.
   */
  record Operation(Action action, long seed) {}

  /**
   * Generates a scenario with three to six random features. With more features, each feature would
   * be exercised too rarely.
   */
  static Scenario draw(long seed) {
    return draw(seed, featuresOf(seed));
  }

  /** Returns true if the devices have a {@link StatusBar}. */
  boolean hasStatusBars() {
    return seed >= FIRST_SEED_WITH_STATUS_BARS && seed % 2 == 0;
  }

  static Set<Feature> featuresOf(long seed) {
    return drawFeatures(seed, List.of(Feature.values()));
  }

  private static Set<Feature> drawFeatures(long seed, List<Feature> candidates) {
    SeededRandom random = SeededRandom.of(seed).split("features");
    List<Feature> drawn =
        candidates.stream()
            .filter(
                one ->
                    one != Feature.STORED_RULES
                        && one != Feature.HOST_LOSS
                        && one != Feature.THEFT
                        && one != Feature.LATE_LINK
                        && one != Feature.HOST_SCANS
                        && !Feature.ACCOUNTS.contains(one)
                        && !Feature.JOINS.contains(one)
                        && !Feature.STORAGE.contains(one))
            .toList();
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    if (random.chance(SEQUENTIAL_SHARE)) {
      features.add(Feature.SEQUENTIAL);
    }
    for (int count = random.between(3, 6); features.size() < count; ) {
      Feature feature = random.pick(drawn);
      if (features.stream().allMatch(feature::isCompatibleWith)) {
        features.add(feature);
      }
    }
    if (seed >= FIRST_SEED_WITH_RULES && random.chance(RULES_SHARE)) {
      features.add(Feature.STORED_RULES);
    }
    if (seed >= FIRST_SEED_WITH_ACCOUNTS
        && !features.contains(Feature.SEQUENTIAL)
        && random.chance(ACCOUNTS_SHARE)) {
      features.addAll(accountFeaturesOf(seed));
    }
    if (seed >= FIRST_SEED_WITH_HOST_LOSS
        && features.contains(Feature.PRIVATE_HOST)
        && random.chance(0.5)) {
      features.addAll(List.of(Feature.HOST_LOSS, Feature.ATTACHMENTS));
    }
    if (seed >= FIRST_SEED_WITH_JOINS
        && !features.contains(Feature.SEQUENTIAL)
        && random.chance(JOINS_SHARE)) {
      Feature.JOINS.stream().filter(any -> random.chance(0.8)).forEach(features::add);
    }
    if (seed >= FIRST_SEED_WITH_STORAGE
        && !features.contains(Feature.SEQUENTIAL)
        && random.chance(STORAGE_SHARE)) {
      features.add(Feature.ATTACHMENTS);
      Feature.STORAGE.stream().filter(any -> random.chance(0.7)).forEach(features::add);
    }
    if (seed >= FIRST_SEED_WITH_THEFT
        && !features.contains(Feature.SEQUENTIAL)
        && random.chance(THEFT_SHARE)) {
      features.addAll(theftFeaturesOf(seed));
    }
    if (seed >= FIRST_SEED_WITH_SCANS
        && !features.contains(Feature.SEQUENTIAL)
        && random.chance(SCANS_SHARE)) {
      features.addAll(scanFeaturesOf(seed));
    }
    if (seed >= FIRST_SEED_WITH_LATE_LINKS
        && features.contains(Feature.RECOVERY)
        && random.chance(0.5)) {
      features.add(Feature.LATE_LINK);
    }
    return features;
  }

  /**
   * Selects {@link Feature#SCANS}, and often the features that change documents without a new block
   * or that invalidate a cursor.
   */
  static Set<Feature> scanFeaturesOf(long seed) {
    SeededRandom random = SeededRandom.of(seed).split("scan features");
    Set<Feature> features = EnumSet.copyOf(Feature.SCANS);
    Stream.of(Feature.MEMBERS, Feature.HOST_LOSS)
        .filter(any -> random.chance(0.4))
        .forEach(features::add);
    return features;
  }

  /** Selects {@link Feature#THEFT}, and often a private host and a recovery link. */
  static Set<Feature> theftFeaturesOf(long seed) {
    SeededRandom random = SeededRandom.of(seed).split("theft features");
    Set<Feature> features = EnumSet.of(Feature.THEFT);
    Stream.of(Feature.PRIVATE_HOST, Feature.RECOVERY)
        .filter(any -> random.chance(0.5))
        .forEach(features::add);
    return features;
  }

  /** Selects at least one of {@link Feature#ACCOUNTS}, and about four on average. */
  static Set<Feature> accountFeaturesOf(long seed) {
    SeededRandom random = SeededRandom.of(seed).split("accounts");
    Set<Feature> features = EnumSet.of(random.pick(List.copyOf(Feature.ACCOUNTS)));
    Feature.ACCOUNTS.stream().filter(any -> random.chance(0.6)).forEach(features::add);
    return features;
  }

  /**
   * Generates a scenario with purges or a retention, and with three to six other features. Only one
   * scenario in five may have slow features.
   */
  static Scenario drawWithPurges(long seed) {
    List<Feature> candidates =
        Stream.of(Feature.values())
            .filter(feature -> seed % 5 == 0 || !SLOW_FEATURES.contains(feature))
            .toList();
    Set<Feature> features = drawFeatures(seed, candidates);
    features.add(seed % 8 == 7 ? Feature.RETENTION : Feature.PURGE);
    return draw(seed, features);
  }

  static Scenario draw(long seed, Set<Feature> features) {
    List<Action> weighted = new ArrayList<>();
    for (Action action : Action.values()) {
      weighted.addAll(Collections.nCopies(action.weight(features), action));
    }
    SeededRandom random = SeededRandom.of(seed).split("operations");
    List<Operation> operations = new ArrayList<>();
    while (operations.size() < OPERATIONS) {
      operations.add(new Operation(random.pick(weighted), random.nextLong()));
    }
    return new Scenario(seed, features, operations);
  }

  Scenario withoutOperations(int from, int to) {
    List<Operation> rest = new ArrayList<>(operations);
    rest.subList(from, Math.min(to, rest.size())).clear();
    return new Scenario(seed, features, rest);
  }

  Scenario without(Feature feature) {
    Set<Feature> rest = EnumSet.noneOf(Feature.class);
    features.stream().filter(one -> one != feature).forEach(rest::add);
    return new Scenario(
        seed, rest, operations.stream().filter(one -> one.action().weight(rest) > 0).toList());
  }
}
