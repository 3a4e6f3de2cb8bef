package dev.pleach.test.year;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Filter;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes a phone's settings without telling the checks, and expects the checks to fail. */
@Tag("long")
class FieldChecksTest {
  private static final Plan ONE_DAY = new Plan(Application.FIELD, 2, 1, 1);

  /** Gives a job to each of two technicians, and lets the first one sync with the host alone. */
  private static List<Symptom> runWith(Consumer<FieldApp> change) {
    Findings findings =
        ONE_DAY.run(
            world ->
                new FieldYear(world) {
                  @Override
                  void spendDay() {
                    List<Device<FieldApp>> phones = staff.phones().subList(0, 2);
                    devices.idleUntil(8);
                    change.accept(phones.get(0).app);
                    phones.forEach(phone -> work.plan(staff.office(), phone.user));
                    syncInOffice(List.of());
                    syncWithHost(phones.subList(0, 1));
                  }

                  @Override
                  void finish() {}
                });
    return findings.cases().stream().map(one -> one.kind.symptom()).toList();
  }

  private static void subscribe(FieldApp app, Filter filter) {
    app.database().subscriptions("jobs").subscribe("mine", filter);
  }

  @Test
  void run_withoutChange_findsNothing() {
    assertThat(runWith(app -> {})).isEmpty();
  }

  @Test
  void run_narrowerFilter_reportsTheMissingJobUnderACompleteStatus() {
    assertThat(runWith(app -> subscribe(app, Filter.eq("technician", "nobody"))))
        .contains(Symptom.FALSE_COMPLETE);
  }

  @Test
  void run_widerFilter_reportsTheJobOfAnotherTechnician() {
    assertThat(runWith(app -> subscribe(app, Filter.eq("archived", false))))
        .contains(Symptom.DOCUMENT_SURPLUS);
  }

  @Test
  void run_scansTurnedOff_reportsThePhoneThatIsNotCurrent() {
    assertThat(runWith(app -> app.pleach.setScansHosts(false))).contains(Symptom.NOT_COMPLETE);
  }
}
