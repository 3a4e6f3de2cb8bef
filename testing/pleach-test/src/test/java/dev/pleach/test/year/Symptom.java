package dev.pleach.test.year;

/** The kinds of findings, as a user would describe them. */
enum Symptom {
  RUN_STOPPED(Severity.FAULT, "the run has stopped"),
  CALL_THROWS(Severity.FAULT, "a call throws"),
  JOIN_FAILS(Severity.FAULT, "a new device cannot join"),
  DOCUMENT_MISSING(Severity.FAULT, "a document is missing"),
  DOCUMENT_SURPLUS(Severity.FAULT, "a document should be gone"),
  WRONG_VALUE(Severity.FAULT, "a value is lost, doubled or changed"),
  WRONG_QUERY_RESULT(Severity.FAULT, "a search, count or report is wrong"),
  DEVICES_DISAGREE(Severity.FAULT, "synced devices disagree"),
  HALF_TRANSACTION(Severity.FAULT, "half a transaction is visible without a report"),
  PHOTO_UNREADABLE(Severity.FAULT, "a photo cannot be read"),
  PHOTO_DESTROYED(Severity.FAULT, "the last copy of a photo is deleted"),
  PHOTO_NOT_KEPT(Severity.FAULT, "a device with room does not keep a photo"),
  LIMIT_EXCEEDED(Severity.FAULT, "downloads exceed the storage limit"),
  UNWANTED_DOCUMENTS_STORED(Severity.FAULT, "a subscriber stores the documents of others"),
  SAVED_WORK_LOST(Severity.FAULT, "saved work is lost with its device"),
  FALSE_SAVED(Severity.FAULT, "\"saved\" without a second copy"),
  FALSE_COMPLETE(Severity.FAULT, "\"complete\" without the data"),
  STALE_STATUS(Severity.FAULT, "a watched status is outdated"),
  WRONG_REASON(Severity.FAULT, "a device without access is not told why"),
  READ_AFTER_REMOVAL(Severity.FAULT, "a removed member reads a later write"),
  REMOVAL_PENDING(Severity.FAULT, "a deletion stays pending"),
  WRITE_NOT_DIAGNOSED(Severity.FAULT, "the diagnosis omits an unsent write"),

  NOT_SAVED(Severity.FALSE_ALARM, "\"not saved\" after a sync"),
  NOT_COMPLETE(Severity.FALSE_ALARM, "\"loading\" after a sync"),
  NEEDLESS_REASON(Severity.FALSE_ALARM, "the status gives a reason after a sync"),
  SYNC_INCOMPLETE(Severity.FALSE_ALARM, "sync is not COMPLETE"),
  NEEDLESS_PROBLEM(Severity.FALSE_ALARM, "a problem without harm"),
  NEEDLESS_DIAGNOSIS(Severity.FALSE_ALARM, "the diagnosis lists a write without a cause"),
  REPEATED_PROBLEM(Severity.FALSE_ALARM, "over ten problems for one full disk"),

  LATE(Severity.EXPECTED, "data or status is right only minutes later"),
  UNSAVED_WORK_LOST(Severity.EXPECTED, "unsaved work is lost with its device"),
  SIGN_OUT_POSTPONED(Severity.EXPECTED, "a sign-out waits for a second copy of a photo"),
  EXPIRY_UNSENT(Severity.EXPECTED, "\"not saved\" offline after an invite has expired"),
  NO_START_ON_FULL_DISK(Severity.EXPECTED, "the application does not start on a full disk"),
  DOCUMENT_EVICTED(Severity.EXPECTED, "a document leaves a subscription while it is open");

  enum Severity {
    /** Wrong data, or a promise that is false. */
    FAULT,
    /** A warning although nothing is wrong. */
    FALSE_ALARM,
    /** Documented behaviour, which is only counted. */
    EXPECTED
  }

  final Severity severity;
  final String description;

  Symptom(Severity severity, String description) {
    this.severity = severity;
    this.description = description;
  }
}
