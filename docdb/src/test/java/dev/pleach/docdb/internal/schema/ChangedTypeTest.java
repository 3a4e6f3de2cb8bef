package dev.pleach.docdb.internal.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the guide's recipe for changing the type of a field while old devices are in use. */
class ChangedTypeTest {
  enum OldStatus {
    ACTIVE
  }

  enum Status {
    ACTIVE,
    QUARANTINE
  }

  record OldAnimal(String id, int weight, OldStatus status) {}

  record Animal(String id, BigDecimal weight, Status status) {}

  static final Mapping<Animal> ANIMALS =
      Mapping.of(Animal.class).withLift(stored -> upcast(stored), animal -> downcast(animal));

  static Document upcast(Document stored) {
    BigDecimal whole = stored.decimal("weight").orElse(BigDecimal.ZERO);
    // The exact weight is outdated if an old device has changed the rounded weight.
    BigDecimal weight =
        stored
            .decimal("exactWeight")
            .filter(exact -> round(exact) == whole.intValue())
            .orElse(whole);
    return stored.without("exactWeight").with("weight", weight);
  }

  static Document downcast(Document animal) {
    BigDecimal exact = animal.decimal("weight").orElse(BigDecimal.ZERO);
    return animal.with("weight", round(exact)).with("exactWeight", exact);
  }

  static int round(BigDecimal weight) {
    return weight.setScale(0, RoundingMode.HALF_UP).intValueExact();
  }

  private final NodePair pair = new NodePair();
  private final TypedCollection<OldAnimal> oldDevice =
      pair.aliceCollection().as(Mapping.of(OldAnimal.class));
  private final TypedCollection<Animal> newDevice = pair.bobCollection().as(ANIMALS);
  private final TypedCollection<Animal> withoutRecipe =
      pair.bobCollection().as(Mapping.of(Animal.class));

  @AfterEach
  void close() {
    pair.close();
  }

  private static OldAnimal oldCow(int weight) {
    return new OldAnimal("cow", weight, OldStatus.ACTIVE);
  }

  private static Animal cow(String weight) {
    return new Animal("cow", new BigDecimal(weight), Status.ACTIVE);
  }

  private void assertWeightsAfterSync(int rounded, String exact) {
    pair.sync();
    assertThat(oldDevice.find().toList()).containsExactly(oldCow(rounded));
    assertThat(newDevice.find().toList()).containsExactly(cow(exact));
  }

  @Test
  void secondField_versionsEditInTurn_bothReadEachEdit() {
    oldDevice.insertOne(oldCow(390));
    assertWeightsAfterSync(390, "390");

    newDevice.updateOne(cow("390"), cow("400.25"));
    assertWeightsAfterSync(400, "400.25");

    oldDevice.updateOne(oldCow(400), oldCow(410));
    assertWeightsAfterSync(410, "410");

    oldDevice.updateOne(oldCow(410), oldCow(400));
    assertWeightsAfterSync(400, "400.25");
  }

  @Test
  void secondField_concurrentEdits_showTheWeightOfOneEditOnBothVersions() {
    newDevice.insertOne(cow("400.25"));
    pair.sync();

    newDevice.updateOne(cow("400.25"), cow("420.75"));
    oldDevice.updateOne(oldCow(400), oldCow(410));
    pair.sync();

    boolean hasOldEdit = oldDevice.findById("cow").orElseThrow().weight() == 410;
    assertWeightsAfterSync(hasOldEdit ? 410 : 421, hasOldEdit ? "410" : "420.75");
  }

  @Test
  void withoutRecipe_wholeDecimal_isReadAndEditedByTheOldDevice() {
    withoutRecipe.insertOne(cow("400.00"));
    pair.sync();
    assertThat(oldDevice.find().toList()).containsExactly(oldCow(400));
    assertThat(oldDevice.replaceOne(oldCow(400)).modifiedCount()).isZero();

    oldDevice.updateOne(oldCow(400), oldCow(410));
    pair.sync();

    assertThat(withoutRecipe.find().toList()).containsExactly(cow("410"));
  }

  @ParameterizedTest
  @CsvSource({"400.25, ACTIVE", "2147483648, ACTIVE", "400, QUARANTINE"})
  void withoutRecipe_unreadableValue_failsTheQueryUntilTheUpgrade(String weight, Status status) {
    Animal animal = new Animal("cow", new BigDecimal(weight), status);
    withoutRecipe.insertOne(animal);
    pair.sync();

    assertThatThrownBy(() -> oldDevice.find().toList()).hasMessageContaining("cow");
    assertThatThrownBy(() -> oldDevice.findById("cow"))
        .isInstanceOf(InvalidDocumentException.class);
    assertThat(oldDevice.schemaViolations()).hasSize(1);
    assertThat(pair.aliceCollection().as(Mapping.of(Animal.class)).findById("cow"))
        .contains(animal);
  }

  @Test
  void lift_filtersAndSortsSeeTheObjects_andMistakesAreRefused() {
    newDevice.insertMany(
        List.of(cow("400.25"), new Animal("bull", new BigDecimal("400.40"), Status.ACTIVE)));
    newDevice.createIndex(Index.ascending("weight"));
    Filter cow = Filter.eq("weight", new BigDecimal("400.25"));

    assertThat(newDevice.find(cow).toList()).containsExactly(cow("400.25"));
    assertThat(newDevice.find(Filter.gt("weight", 400)).count()).isEqualTo(2);
    assertThat(newDevice.find().sort(Sort.ascending("weight")).first()).contains(cow("400.25"));
    assertThat(newDevice.find(Filter.gt("exactWeight", 400.3)).count()).isOne();
    assertThat(newDevice.documents().countDocuments(Filter.eq("weight", 400))).isEqualTo(2);
    List<ThrowingCallable> mistakes =
        List.of(
            () -> newDevice.deleteMany(Filter.ne("staus", Status.ACTIVE)),
            () -> newDevice.deleteMany(Filter.ne("status", 1)),
            () -> newDevice.deleteMany(Filter.ne("weight", "400")),
            () -> newDevice.updateOne(cow, Update.inc("weight", 1)),
            () -> newDevice.updateOne(cow, Update.set("weight", 400)),
            () -> newDevice.updateOne(cow, Update.set("weight", new BigDecimal("410.40"))),
            () -> newDevice.aggregate(Stage.group("staus")).toList(),
            () -> newDevice.aggregate(Stage.group("weight")).toList());
    mistakes.forEach(call -> assertThatThrownBy(call).hasMessageContaining("documents()"));

    newDevice.updateOne(cow, Update.set("weight", 410));
    assertThat(newDevice.findById("cow")).contains(cow("410"));
  }

  @Test
  void lift_fieldThatOnlySomeDocumentsStore_staysValid() {
    TypedCollection<Animal> animals =
        pair.bobCollection().as(ANIMALS.withLift(one -> one.without("former"), one -> one));
    assertThat(animals.find(Filter.eq("former", 1)).count()).isZero();
  }
}
