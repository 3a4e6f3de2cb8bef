package dev.pleach.test.year;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The findings that do not fail the test, because {@code docs/reference/known-faults.md} lists
 * their fault. {@link YearTest} must find each constant that a short run can meet, so remove the
 * constant when you fix the fault.
 */
enum KnownFailure {
  ;

  final String id;
  private final Symptom symptom;
  private final Pattern detail;
  private final Set<Application> applications;

  /** Describes the findings with a symptom whose detail contains a regular expression. */
  @SuppressWarnings("UnusedMethod") // The list is empty while no known fault occurs.
  KnownFailure(String id, Symptom symptom, String detail, Application... applications) {
    this.id = id;
    this.symptom = symptom;
    this.detail = Pattern.compile(detail);
    this.applications = Set.of(applications);
  }

  static Optional<KnownFailure> of(Application application, Finding finding) {
    return Arrays.stream(values())
        .filter(known -> known.symptom == finding.symptom())
        .filter(known -> known.applications.contains(application))
        .filter(known -> known.detail.matcher(finding.detail()).find())
        .findFirst();
  }
}
