package dev.pleach.test.year;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Update;
import dev.pleach.replica.SyncResult;
import dev.pleach.test.year.FarmApp.Movement;
import dev.pleach.test.year.FarmVersions.Site;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes the farm without telling the ledger, and expects the checks to report each change. */
@Tag("long")
class FarmChecksTest {
  private static final Plan PLAN = new Plan(Application.FARM, 1, 10, 1);

  /** On this day, the office has version 4, and the first worker still has version 1. */
  private static final int DAY_OF_CHANGE = 8;

  private static List<String> runWith(Consumer<FarmYear> change) {
    Findings found =
        PLAN.run(
            world ->
                new FarmYear(world) {
                  @Override
                  void spendDay() {
                    if (world.day() <= DAY_OF_CHANGE) {
                      staff.upgrade();
                    }
                  }

                  @Override
                  void finish() {
                    work.addAnimal(staff.office());
                    super.finish();
                    assertThat(findings.cases()).isEmpty();
                    change.accept(this);
                    super.finish();
                  }
                });
    return found.cases().stream().map(one -> one.description).toList();
  }

  private static void update(FarmYear year, int animal, Update update) {
    Collection animals = year.staff.office().app.database().collection("animals");
    animals.updateOne(Filter.eq("_id", year.work.animals.get(animal)), update);
  }

  private static void assertReported(List<String> cases, Symptom symptom, String... details) {
    assertThat(cases)
        .anySatisfy(one -> assertThat(one).contains(symptom.description).contains(details));
  }

  @Test
  void run_unrecordedChangesOfDocuments_areReported() {
    List<String> cases =
        runWith(
            year -> {
              int latest = year.work.animals.size() - 1;
              update(year, 0, Update.set("status", "QUARANTINE"));
              update(year, latest, Update.unset("treatments.0.vet"));
              update(year, latest, Update.unset("breed"));
              update(year, latest, Update.inc("weight", 1));
              year.staff
                  .office()
                  .app
                  .movements
                  .insertOne(
                      new Movement("unknown", "item0", 1, year.staff.office().simulated.now()));
            });

    assertReported(cases, Symptom.DOCUMENT_MISSING, "animal");
    assertReported(cases, Symptom.WRONG_VALUE, "vet of treatment", "shows 0");
    assertReported(cases, Symptom.WRONG_VALUE, "breed", "shows 0");
    assertReported(cases, Symptom.WRONG_VALUE, "weight");
    assertReported(cases, Symptom.WRONG_QUERY_RESULT, "schema violations");
    assertReported(cases, Symptom.WRONG_QUERY_RESULT, "report");
  }

  @Test
  void run_typeChangedWithoutSecondField_reportsTheHiddenAnimalOnAnOldVersion() {
    List<String> cases =
        runWith(
            year -> {
              year.staff.office().app.database().collection("animals").setSchema(Document.EMPTY);
              update(year, 0, Update.set("weight", new BigDecimal("400.25")));
            });

    assertReported(cases, Symptom.DOCUMENT_MISSING, "worker0");
  }

  @Test
  void run_wrongScreensOfAnOldVersion_areReported() {
    List<String> cases =
        runWith(
            year -> {
              FarmApp old = year.devices.all().get(1).app;
              Mapping<Site> sites = Mapping.of(Site.class).withTree("places");
              Mapping<Site> withoutPlaces =
                  sites.withLift(one -> one.without("places"), one -> one);
              Collection stored = old.database().collection("sites");
              old.sites = new FarmForm<>(stored, sites, withoutPlaces, site -> site);
              old.offeredVersion = 0;
              year.staff.office().app.offeredVersion = 5;
            });

    assertReported(cases, Symptom.WRONG_VALUE, "installed version", "worker0");
    assertReported(cases, Symptom.STALE_STATUS, "version 1 offers 0");
    assertReported(cases, Symptom.STALE_STATUS, "version 4 offers 5");
  }

  @Test
  void compare_statusContradictsTheCompleteSync_isReported() {
    List<String> cases =
        runWith(
            year -> {
              Device<FarmApp> office = year.staff.office();
              SyncResult result = year.status.completeSync(office, "in a test").orElseThrow();
              year.devices.disconnectAll();
              year.devices.passSeconds(1);
              year.work.addAnimal(office);
              year.compare(office, result);
            });

    assertReported(cases, Symptom.NOT_SAVED, "and then");
    assertReported(cases, Symptom.NOT_COMPLETE, "not current");
  }
}
