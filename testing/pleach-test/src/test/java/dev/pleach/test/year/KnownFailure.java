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
  HALF_THROUGH_SUBSCRIBER("KF-78", Symptom.HALF_TRANSACTION, "", Application.FIELD),
  NO_SOURCE_WITH_HOST(
      "KF-79", Symptom.NEEDLESS_REASON, "^NO_SOURCE with the host alone", Application.FIELD),
  PARTIAL_WITH_HOST(
      "KF-79", Symptom.SYNC_INCOMPLETE, "^PARTIAL with the host alone", Application.FIELD),
  FULL_DISK_REPORTS("KF-80", Symptom.REPEATED_PROBLEM, "", Application.values()),
  BUSY_PEER(
      "KF-81",
      Symptom.NEEDLESS_PROBLEM,
      "^EXCHANGE_FAILED: an exchange ended with BUSY",
      Application.values()),
  STALLING_PEER(
      "KF-81",
      Symptom.NEEDLESS_PROBLEM,
      "^RULE_BROKEN: STALLING.*, beside a full disk$",
      Application.values()),
  LOADING_WITHOUT_PHOTOS(
      "KF-124",
      Symptom.NOT_COMPLETE,
      "^without a server.*missingAttachments=[1-9]\\d*, incompleteCollections=\\[]",
      Application.CLUB),
  KEPT_PHOTO_COUNTS_AS_UNSENT(
      "KF-127",
      Symptom.NOT_SAVED,
      "^without a server.*unsentDocuments=0, unsentAttachments=[1-9]",
      Application.CLUB),
  LOG_MODIFIED(
      "KF-128",
      Symptom.NEEDLESS_PROBLEM,
      "^STORAGE_FAILED: .*another writer has modified the log",
      Application.NOTES),
  PART_DELETED_BY_ERASURE(
      "KF-128",
      Symptom.SYNC_INCOMPLETE,
      "^PARTIAL through the folder.*: 1 of its parts are not there yet",
      Application.NOTES),
  HOSTED_PHOTO_COUNTS_AS_UNSENT(
      "KF-129",
      Symptom.NOT_SAVED,
      "^with a server.*unsentDocuments=0, unsentAttachments=1,",
      Application.CLUB),
  UNSENT_AFTER_SIGN_OUT(
      "KF-135",
      Symptom.SYNC_INCOMPLETE,
      "^PARTIAL after signOut.*no peer has accepted the changes",
      Application.FIELD),
  TIMEOUT_FOR_ABSENT_PART(
      "KF-132",
      Symptom.SYNC_INCOMPLETE,
      "^TIMED_OUT in the office.*unfinished=\\[].*awaitsTransaction=true",
      Application.FIELD),
  SPLIT_ON_SUBSCRIBER(
      "KF-133",
      Symptom.NEEDLESS_PROBLEM,
      "^TRANSACTION_SPLIT: .*author may no longer write",
      Application.FIELD);

  final String id;
  private final Symptom symptom;
  private final Pattern detail;
  private final Set<Application> applications;

  /** Describes the findings with a symptom whose detail contains a regular expression. */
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
