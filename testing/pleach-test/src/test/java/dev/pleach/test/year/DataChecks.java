package dev.pleach.test.year;

import dev.pleach.docdb.Attachment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Compares the documents, counters and photos on the screens with the ledger. */
final class DataChecks<A extends App> {
  /** The days between two comparisons of all documents on a device. */
  private static final int FULL_CHECK_INTERVAL_DAYS = 35;

  private final World world;
  private final Ledger ledger;
  private final Screens<A> screens;
  private final Map<Device<A>, Integer> lastCheckDays = new HashMap<>();
  private final Map<Device<A>, Integer> lastFullCheckDays = new HashMap<>();

  /** The devices that have reported half a transaction, and have not been found whole since. */
  private final Set<Device<A>> warned = new HashSet<>();

  DataChecks(World world, Screens<A> screens) {
    this.world = world;
    this.ledger = world.ledger;
    this.screens = screens;
  }

  /** Returns true if a device shows the first fact of an operation. */
  boolean shows(Device<A> device, Operation operation) {
    Operation.Fact fact = operation.facts.get(0);
    Map<String, String> facts = screens.facts(device.app, fact.id());
    return facts.getOrDefault(fact.field(), Operation.ABSENT).equals(fact.value());
  }

  /**
   * Compares devices that have synced with each other. Each device is compared in the documents
   * that were written since its last check, and from time to time in all documents.
   */
  List<Finding> compare(List<Device<A>> group) {
    List<Finding> found = new ArrayList<>();
    Map<String, Object> firstSeen = new HashMap<>();
    for (Device<A> device : group) {
      boolean isFull = isFullCheckDue(device);
      long shown = 0;
      for (String id : ledger.idsWrittenSince(isFull ? 0 : lastCheckDays.get(device) - 1)) {
        Map<String, String> facts = screens.facts(device.app, id);
        compareDocument(device, id, facts, found);
        if (!facts.isEmpty()) {
          shown++;
          requireAgreement(id, facts, device, firstSeen, found);
        }
      }
      if (isFull && screens.countDocuments(device.app) != shown) {
        String detail = "counts " + screens.countDocuments(device.app) + ", but shows " + shown;
        found.add(new Finding(Symptom.WRONG_QUERY_RESULT, device.toString(), detail));
      }
      if (warned.contains(device) && !mayShowHalfTransaction(device)) {
        warned.remove(device);
      }
      for (String name : ledger.counters().keySet()) {
        long value = screens.counter(device.app, name);
        compareCounter(device, name, value, found);
        requireAgreement("counter " + name, value, device, firstSeen, found);
      }
    }
    return found;
  }

  /** Compares some documents of one device. */
  List<Finding> compare(Device<A> device, Collection<String> ids) {
    List<Finding> found = new ArrayList<>();
    ids.forEach(id -> compareDocument(device, id, screens.facts(device.app, id), found));
    return found;
  }

  boolean isFullCheckDue(Device<A> device) {
    return world.day() >= world.plan.days()
        || !lastFullCheckDays.containsKey(device)
        || world.day() >= lastFullCheckDays.get(device) + FULL_CHECK_INTERVAL_DAYS;
  }

  /** Ends today's check of a device, so that the next check can omit the older documents. */
  void markChecked(Device<A> device) {
    if (isFullCheckDue(device)) {
      lastFullCheckDays.put(device, world.day());
    }
    lastCheckDays.put(device, world.day());
  }

  /** Makes the next check of a device compare all documents. */
  void forget(Device<A> device) {
    lastFullCheckDays.remove(device);
  }

  private void compareDocument(
      Device<A> device, String id, Map<String, String> facts, List<Finding> found) {
    world.findings.count("compared documents");
    String presence = facts.getOrDefault(Operation.EXISTS, Operation.ABSENT);
    if (!screens.allowedPresence(ledger, device, id).contains(presence)) {
      Symptom symptom = facts.isEmpty() ? Symptom.DOCUMENT_MISSING : Symptom.DOCUMENT_SURPLUS;
      found.add(new Finding(symptom, id, device + " " + ledger.history(id, Operation.EXISTS)));
    }
    if (facts.isEmpty()) {
      return;
    }
    Set<String> fields = new TreeSet<>(facts.keySet());
    fields.addAll(ledger.fields(id));
    fields.remove(Operation.EXISTS);
    for (String field : fields) {
      String value = facts.getOrDefault(field, Operation.ABSENT);
      Set<String> allowed = ledger.allowed(device.copy, id, field);
      if (!allowed.contains(value)) {
        String detail =
            String.format(
                "%s shows %s instead of %s; %s", device, value, allowed, ledger.history(id, field));
        found.add(new Finding(Symptom.WRONG_VALUE, id + " " + field, detail));
      }
    }
  }

  /**
   * Records that a device has reported a split transaction. Returns false if the report is
   * needless, because the device is a subscriber or shows only whole transactions.
   */
  boolean acceptSplitReport(Device<A> device) {
    warned.add(device);
    return !screens.isPartial(device) && mayShowHalfTransaction(device);
  }

  /** Returns true if a user has committed a transaction that need not have reached a device. */
  boolean mayLackTransaction(Device<A> device) {
    return ledger.counters().values().stream()
        .flatMap(List::stream)
        .anyMatch(operation -> !device.copy.mustShow(operation));
  }

  private boolean mayShowHalfTransaction(Device<A> device) {
    return ledger.counters().keySet().stream()
        .anyMatch(name -> !atomicValues(device, name).isOnly(screens.counter(device.app, name)));
  }

  /** Checks a counter. Half a transaction is a fault unless the device has reported the split. */
  private void compareCounter(Device<A> device, String name, long value, List<Finding> found) {
    Range atomic = atomicValues(device, name);
    if (atomic.contains(value)) {
      return;
    }
    Range possible = new Range();
    for (Operation operation : increments(name)) {
      possible.add(operation.increments.get(name), device.copy.mustShow(operation));
    }
    if (!possible.contains(value) || !warned.contains(device)) {
      Symptom symptom = possible.contains(value) ? Symptom.HALF_TRANSACTION : Symptom.WRONG_VALUE;
      String detail = device + " shows " + value + " instead of " + atomic;
      found.add(new Finding(symptom, "counter " + name, detail));
    }
  }

  /**
   * Returns the values of a counter with whole transactions. An increment that the device need not
   * have is optional, but belongs to a transaction. A device with all documents must count the
   * increment if the device shows the other part, and only then.
   */
  private Range atomicValues(Device<A> device, String name) {
    Range atomic = new Range();
    for (Operation operation : increments(name)) {
      long amount = operation.increments.get(name);
      boolean isCertain = device.copy.mustShow(operation);
      if (isCertain || operation.facts.isEmpty() || screens.isPartial(device)) {
        atomic.add(amount, isCertain);
      } else if (shows(device, operation)) {
        atomic.add(amount, true);
      }
    }
    return atomic;
  }

  private List<Operation> increments(String counter) {
    return ledger.counters().get(counter).stream()
        .filter(one -> one.state != Operation.State.VOID)
        .toList();
  }

  private void requireAgreement(
      String subject,
      Object value,
      Device<A> device,
      Map<String, Object> firstSeen,
      List<Finding> found) {
    Object other = firstSeen.computeIfAbsent(subject, key -> value);
    if (!other.equals(value)) {
      String detail = device + " shows " + value + ", and another device shows " + other;
      found.add(new Finding(Symptom.DEVICES_DISAGREE, subject, detail));
    }
  }

  /** Opens the photos of a document that a peer or folder must have, and compares their bytes. */
  void openPhotos(Device<A> device, String id, List<Attachment> attachments) {
    for (Attachment attachment : attachments) {
      Photo photo = Photo.of(attachment);
      if (ledger.mustHaveFirstWrite(device.copy, id, photo.field())) {
        world.findings.count("opened photos");
        readFailure(device, attachment)
            .map(failure -> device + ": " + failure + " " + ledger.history(id, photo.field()))
            .ifPresent(
                detail -> world.findings.add(Symptom.PHOTO_UNREADABLE, photo.field(), detail));
      }
    }
  }

  private Optional<String> readFailure(Device<A> device, Attachment attachment) {
    try {
      boolean isEqual =
          Arrays.equals(device.app.readPhoto(attachment), Photo.of(attachment).bytes());
      return isEqual ? Optional.empty() : Optional.of("the bytes differ");
    } catch (IOException e) {
      return Optional.of(e.toString());
    }
  }

  /** The values that a sum can have. */
  private static final class Range {
    private long low;
    private long high;

    void add(long amount, boolean isCertain) {
      low += isCertain ? amount : Math.min(0, amount);
      high += isCertain ? amount : Math.max(0, amount);
    }

    boolean contains(long value) {
      return low <= value && value <= high;
    }

    boolean isOnly(long value) {
      return low == value && high == value;
    }

    @Override
    public String toString() {
      return low == high ? Long.toString(low) : low + " to " + high;
    }
  }
}
