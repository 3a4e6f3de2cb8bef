package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.replica.Coverage;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the subscriptions of the field team's phones. A complete coverage and a current sync are
 * promises, so the jobs are compared at the moment at which a phone reports such a status.
 *
 * <p>A <i>source</i> is a copy with the operations that the phone's peers had before the phone
 * connected.
 */
final class FieldChecks {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int POLLS_MAX = 100;

  private final Year<FieldApp> year;
  private final Ledger ledger;
  private final Findings findings;

  FieldChecks(Year<FieldApp> year) {
    this.year = year;
    ledger = year.ledger;
    findings = year.findings;
  }

  /** Returns the allowed values of {@link Operation#EXISTS} for a technician's subscription. */
  Set<String> allowedPresence(Copy copy, String technician, String id) {
    Set<String> technicians = ledger.allowed(copy, id, "technician");
    if (!technicians.contains(technician)) {
      return Set.of(ABSENT);
    }
    Set<String> archived = ledger.allowed(copy, id, "archived");
    if (!archived.contains("false")) {
      return Set.of(ABSENT);
    }
    boolean isUncertain = technicians.size() > 1 || archived.size() > 1;
    return isUncertain ? Set.of(ABSENT, ONCE) : ledger.allowed(copy, id, EXISTS);
  }

  /** Passes time in short steps, and checks each phone as soon as its status is complete. */
  void pollUntilComplete(List<Device<FieldApp>> phones, Copy source) {
    List<Device<FieldApp>> waiting = new ArrayList<>(phones);
    for (int i = 0; i < POLLS_MAX && !waiting.isEmpty(); i++) {
      year.devices.pass(POLL_INTERVAL);
      waiting.removeIf(phone -> checkStatus(phone, source));
    }
  }

  /** Compares a phone's jobs with its status, and returns true if the status is complete. */
  boolean checkStatus(Device<FieldApp> phone, Copy source) {
    if (phone.hasLostAccess || !year.devices.isReady(phone)) {
      return false;
    }
    checkJobsOfOthers(phone);
    Coverage coverage = phone.app.coverage();
    boolean isCurrent = phone.syncState().isCurrent();
    if (!coverage.isComplete() && !isCurrent) {
      return false;
    }
    compareJobs(phone, source, "the coverage is " + coverage + ", and isCurrent is " + isCurrent);
    return true;
  }

  /** A scan downloads the jobs of all technicians, but must never show them. */
  private void checkJobsOfOthers(Device<FieldApp> phone) {
    for (String id : phone.app.jobIds()) {
      if (!ledger.hasEverHad(id, "technician", phone.user)
          && ledger.operationsOn(id).noneMatch(one -> isFrom(phone, one))) {
        findings.add(Symptom.DOCUMENT_SURPLUS, id, phone + " shows the job of another technician");
      }
    }
  }

  private static boolean isFrom(Device<FieldApp> phone, Operation operation) {
    return operation.origin.equals(phone.copy.name);
  }

  private static Copy union(Device<FieldApp> phone, Copy source) {
    Copy union = phone.copy.backUp();
    union.operations.or(source.operations);
    return union;
  }

  /** Checks that a phone has every matching job of a source, with the source's edits. */
  private void compareJobs(Device<FieldApp> phone, Copy source, String status) {
    findings.count("checks of a complete status");
    Copy promised = union(phone, source);
    for (String id : ledger.idsWrittenSince(0)) {
      if (allowedPresence(promised, phone.user, id).contains(ABSENT)) {
        continue;
      }
      Map<String, String> facts = year.facts(phone.app, id);
      for (String field : facts.isEmpty() ? Set.of(EXISTS) : ledger.fields(id)) {
        if (!ledger.allowed(promised, id, field).contains(facts.getOrDefault(field, ABSENT))) {
          String lacking = facts.isEmpty() ? id : field + " of " + id;
          String history = ledger.history(id, facts.isEmpty() ? "technician" : field);
          findings.add(
              Symptom.FALSE_COMPLETE, phone, "lacks " + lacking + "; " + status + "; " + history);
        }
      }
    }
  }

  /** Calls {@code sync} on a phone whose subscription a connected peer must serve. */
  void sync(Device<FieldApp> phone, Copy source, String situation) {
    SyncResult result = year.status.completeSync(phone, situation).orElse(null);
    if (result == null) {
      return;
    }
    if (!result.isCurrent()) {
      if (!awaitsAbsentAuthor(phone, source)) {
        findings.add(Symptom.NOT_COMPLETE, phone, "not current " + situation + ": " + result);
      }
      return;
    }
    compareJobs(phone, source, "sync is current " + situation);
    Copy promised = union(phone, source);
    for (String id : phone.app.jobIds()) {
      if (!allowedPresence(promised, phone.user, id).contains(ONCE)) {
        String history = ledger.history(id, "technician") + ledger.history(id, "archived");
        findings.add(Symptom.DOCUMENT_SURPLUS, id, phone + " after sync " + situation + history);
      }
    }
  }

  /**
   * Checks a phone that has had time to sync with a peer that must serve its subscription. The
   * ledger must not have recorded that sync yet.
   */
  void checkServed(Device<FieldApp> phone, Copy source, String situation) {
    checkStatus(phone, source);
    Coverage coverage = phone.app.coverage();
    boolean isCurrent = coverage.isComplete() && phone.syncState().isCurrent();
    if (phone.app.isScanning() || !(isCurrent || awaitsAbsentAuthor(phone, source))) {
      String detail = "the coverage is " + coverage + " " + situation + ": " + phone.syncState();
      findings.add(Symptom.NOT_COMPLETE, phone, detail);
    }
    checkStore(phone, situation);
  }

  /**
   * Returns true if a phone waits for the rest of a transaction, and the lost connection of an
   * absent author explains the wait. Such a phone cannot be current.
   */
  private boolean awaitsAbsentAuthor(Device<FieldApp> phone, Copy source) {
    List<Device<FieldApp>> connected =
        year.working(year.devices.all()).stream().filter(one -> one.isConnected).toList();
    return !year.world
            .network
            .await(phone.app.pleach.replica().documentsAwaitingTransactions())
            .isEmpty()
        && ledger.counters().values().stream()
            .flatMap(List::stream)
            .filter(one -> !one.facts.isEmpty() && one.couldHaveLeft && !source.mustShow(one))
            .anyMatch(one -> connected.stream().noneMatch(device -> isFrom(device, one)));
  }

  /**
   * Checks the number of stored jobs, including hidden jobs. A phone may store its current jobs,
   * the jobs that the phone has edited, and the jobs that have changed since its last sync.
   */
  private void checkStore(Device<FieldApp> phone, String situation) {
    long max =
        ledger.idsWrittenSince(0).stream()
            .filter(
                id ->
                    ledger
                            .operationsOn(id)
                            .anyMatch(
                                one -> isFrom(phone, one) || !phone.copy.operations.get(one.index))
                        || allowedPresence(phone.copy, phone.user, id).contains(ONCE))
            .count();
    int stored = year.world.network.await(phone.app.countStoredJobs());
    if (stored > max) {
      String detail = stored + " jobs instead of at most " + max + " " + situation;
      findings.add(Symptom.UNWANTED_DOCUMENTS_STORED, phone, detail);
    }
  }

  /** Checks a phone that has had time to sync with the host alone, and must not scan the host. */
  void checkWithoutScan(Device<FieldApp> phone) {
    if (phone.app.coverage().isComplete() || phone.syncState().isCurrent()) {
      findings.add(Symptom.FALSE_COMPLETE, phone, "current, although the scans are off");
    }
  }
}
