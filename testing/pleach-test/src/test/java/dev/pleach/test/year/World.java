package dev.pleach.test.year;

import dev.pleach.test.TestDevice;
import dev.pleach.test.TestNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Contains the state that all parts of one run share, and draws the random events. */
final class World {
  static final int DAYS_PER_YEAR = 365;

  final Plan plan;

  /** The shards that redirect the devices to the current host. */
  final Set<TestDevice> formerShards = new HashSet<>();

  final TestNetwork network;
  final Findings findings;
  final Ledger ledger = new Ledger();
  private final Random random;
  private int serial;

  World(Plan plan, TestNetwork network, Findings findings) {
    this.plan = plan;
    this.network = network;
    this.findings = findings;
    // The first numbers of Random are similar for adjacent seeds.
    random = new Random(plan.seed() * 0x9E3779B97F4A7C15L);
  }

  /** Returns the number of the current day, which starts at 0. */
  int day() {
    return findings.day();
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /** Returns true if a rare event happens today. The plan's factor raises the rate. */
  boolean happensToday(double perYear) {
    return happensToday(perYear, plan.factor());
  }

  /** Returns true if an event happens today, whose rate may be raised only up to a limit. */
  boolean happensToday(double perYear, int factorMax) {
    return chance(perYear * Math.min(plan.factor(), factorMax) / DAYS_PER_YEAR);
  }

  /** Returns a number from {@code min} to {@code max}, both inclusive. */
  int between(int min, int max) {
    return min + random.nextInt(max - min + 1);
  }

  double fraction() {
    return random.nextDouble();
  }

  <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** Returns eight random letters, which in practice occur once in a run. */
  String word() {
    return random
        .ints(8, 'a', 'z' + 1)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  /** Returns a number that no earlier call has returned. */
  int nextSerial() {
    return ++serial;
  }
}
