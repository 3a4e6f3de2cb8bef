package dev.pleach.test.year;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.Diagnosis.State;
import dev.pleach.docdb.Diagnosis.Write;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiPredicate;

/** Compares the report of {@code diagnose} with the ledger. */
final class DiagnosisChecks<A extends App> {
  private final World world;
  private final Devices<A> devices;
  private final BiPredicate<Device<A>, Write> isExplained;

  /**
   * Creates the checks.
   *
   * @param isExplained tells whether an event that only one application has explains a listed write
   */
  DiagnosisChecks(World world, Devices<A> devices, BiPredicate<Device<A>, Write> isExplained) {
    this.isExplained = isExplained;
    this.world = world;
    this.devices = devices;
  }

  /** Lets the user of a working device ask for a report. */
  void check(Device<A> device) {
    devices
        .call(device, "diagnose", () -> device.app.pleach.diagnose())
        .ifPresent(report -> compare(device, report));
  }

  private void compare(Device<A> device, Diagnosis report) {
    world.findings.count("diagnoses");
    // The ledger of the club prefixes each id with its collection.
    Set<String> listed = new HashSet<>();
    for (Write write : report.writes()) {
      if (write.id().orElse(Value.NULL) instanceof Value.Text id) {
        listed.add(id.value());
        write.collection().ifPresent(collection -> listed.add(collection + "/" + id.value()));
      }
    }
    boolean hasErasure =
        report.writes().stream().anyMatch(write -> write.subject() == Diagnosis.Subject.ERASURE);
    for (Operation operation : device.copy.unsent) {
      if (operation.state == Operation.State.ACKNOWLEDGED
          && !operation.couldHaveLeft
          && report.omittedWrites() == 0
          && !operation.facts.isEmpty()
          && operation.facts.stream()
              .noneMatch(
                  fact ->
                      fact.field().equals(NotesWork.ERASED)
                          ? hasErasure
                          : listed.contains(fact.id()))) {
        world.findings.add(Symptom.WRITE_NOT_DIAGNOSED, device, operation);
      }
    }
    report.writes().stream()
        .filter(write -> !hasCause(write) && !isExplained.test(device, write))
        .findFirst()
        .ifPresent(write -> world.findings.add(Symptom.NEEDLESS_DIAGNOSIS, device, write));
  }

  /** Any lost connection explains an unsent write, or the missing part of a transaction. */
  private boolean hasCause(Write write) {
    if (write.state() != State.HIDDEN && write.state() != State.REFUSED) {
      return true;
    }
    return switch (write.reason()) {
      case "author_revoked", "writes_revoked" -> world.ledger.hasRevokedWrites();
      case "quota", "refused_here", "refused_by_peer" ->
          devices.all().stream().anyMatch(one -> one.lastDayWithFullDisk >= world.day() - 1);
      default -> false;
    };
  }
}
