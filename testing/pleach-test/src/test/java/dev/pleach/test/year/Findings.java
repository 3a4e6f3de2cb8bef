package dev.pleach.test.year;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects the findings of one run by day, and counts the events. A finding that recurs for the
 * same subject within a week continues the earlier case.
 */
final class Findings {
  private static final boolean IS_VERBOSE = Boolean.getBoolean("pleach.year.verbose");
  private static final int CASE_GAP_DAYS_MAX = 7;
  private static final int DETAIL_CHARS_MAX = 900;

  /** One row of a {@link Report}. */
  record Kind(Symptom symptom, Optional<KnownFailure> known) {
    boolean failsTest() {
      return symptom.severity != Symptom.Severity.EXPECTED && known.isEmpty();
    }
  }

  /** The days on which one subject has shown one kind of finding. */
  static final class Case {
    final Kind kind;
    final String description;
    int days = 1;
    private int lastDay;

    private Case(Kind kind, String description, int day) {
      this.kind = kind;
      this.description = description;
      lastDay = day;
    }
  }

  private record Key(Kind kind, String subject) {}

  final Plan plan;
  private final List<Case> cases = new ArrayList<>();
  private final Map<Key, Case> latest = new HashMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private int day;
  private long deviceDays;

  Findings(Plan plan) {
    this.plan = plan;
  }

  void beginDay(int newDay, int devices) {
    day = newDay;
    deviceDays += devices;
  }

  int day() {
    return day;
  }

  void add(Symptom symptom, Object subject, Object detail) {
    add(new Finding(symptom, subject.toString(), detail.toString()));
  }

  void add(Finding finding) {
    Key key = keyOf(finding);
    if (continuesCase(finding)) {
      Case open = latest.get(key);
      open.days += open.lastDay < day ? 1 : 0;
      open.lastDay = day;
      return;
    }
    String description =
        String.format(
            "day %d, %s: %s: %." + DETAIL_CHARS_MAX + "s",
            day,
            finding.subject(),
            finding.symptom().description,
            finding.detail());
    Case added = new Case(key.kind(), description, day);
    cases.add(added);
    latest.put(key, added);
    print(key.kind().known().map(known -> known.id + " ").orElse("") + description);
  }

  boolean continuesCase(Finding finding) {
    Case last = latest.get(keyOf(finding));
    return last != null && day - last.lastDay <= CASE_GAP_DAYS_MAX;
  }

  private Key keyOf(Finding finding) {
    Kind kind = new Kind(finding.symptom(), KnownFailure.of(plan.application(), finding));
    return new Key(kind, finding.subject());
  }

  /** Counts something frequent, such as writes. */
  void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  /** Counts a rare event, and prints the event in a verbose run. */
  void countEvent(String name, Object subject) {
    count(name);
    print("day " + day + ", " + subject + ": " + name + " " + counts.get(name));
  }

  private static void print(String line) {
    if (IS_VERBOSE) {
      System.out.println(line);
    }
  }

  List<Case> cases() {
    return List.copyOf(cases);
  }

  Map<String, Long> counts() {
    return Map.copyOf(counts);
  }

  double deviceYears() {
    return (double) deviceDays / World.DAYS_PER_YEAR;
  }
}
