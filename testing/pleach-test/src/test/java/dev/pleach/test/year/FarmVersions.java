package dev.pleach.test.year;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Mapping;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Set;

/**
 * The classes and mappings of the four versions of the farm records, which follow {@code
 * docs/how-to/schemas.md}.
 *
 * <ul>
 *   <li>Version 2 renames the name, and adds fields to animals, list elements and tree nodes.
 *   <li>Version 3 changes the type of the weight to a decimal, with a second stored field.
 *   <li>Version 4 splits the name, and adds the breed with a default.
 * </ul>
 *
 * <p>The classes without a number belong to the latest version.
 */
final class FarmVersions {
  static final int LATEST = 4;
  static final String UNKNOWN_BREED = "unknown";

  enum Status {
    ACTIVE,
    SOLD
  }

  record Treatment1(String id, String drug) {}

  /** The vet is null if version 1 has entered the treatment. */
  record Treatment(String id, String drug, String vet) {}

  record Animal1(String id, String name, int weight, Status status, List<Treatment1> treatments) {}

  record Animal2(
      String id,
      String title,
      int weight,
      Status status,
      List<Treatment> treatments,
      Set<String> tags) {}

  record Animal3(
      String id,
      String title,
      BigDecimal weight,
      Status status,
      List<Treatment> treatments,
      Set<String> tags) {}

  record Animal(
      String id,
      String herd,
      String call,
      BigDecimal weight,
      Status status,
      List<Treatment> treatments,
      Set<String> tags,
      String breed) {
    String name() {
      return herd + " " + call;
    }
  }

  record Place1(String id, String name, List<Place1> children) {}

  record Place(String id, String name, int area, List<Place> children) {}

  record Site1(String id, List<Place1> places) {}

  record Site(String id, List<Place> places) {}

  private static final Mapping<Animal> ANIMALS =
      version3(Animal.class)
          .withLift(FarmVersions::splitTitle, FarmVersions::joinTitle)
          .withDefault("breed", UNKNOWN_BREED);
  private static final Mapping<Site> SITES = Mapping.of(Site.class).withTree("places");

  private FarmVersions() {}

  static FarmForm<Animal, ?> animals(Collection stored, int version) {
    return switch (version) {
      case 1 -> new FarmForm<>(stored, ANIMALS, Mapping.of(Animal1.class), FarmVersions::animal1);
      case 2 -> new FarmForm<>(stored, ANIMALS, version2(Animal2.class), FarmVersions::animal2);
      case 3 -> new FarmForm<>(stored, ANIMALS, version3(Animal3.class), FarmVersions::animal3);
      default -> new FarmForm<>(stored, ANIMALS, ANIMALS, animal -> animal);
    };
  }

  static FarmForm<Site, ?> sites(Collection stored, int version) {
    return version == 1
        ? new FarmForm<>(
            stored,
            SITES,
            Mapping.of(Site1.class).withTree("places"),
            site -> new Site1(site.id(), places1(site.places())))
        : new FarmForm<>(stored, SITES, SITES, site -> site);
  }

  static Document schema(int version) {
    Document properties =
        Document.of("name", Document.of("type", "string"))
            .with("weight", Document.of("type", "integer", "minimum", 0));
    return Document.of("version", version, "required", List.of("name", "weight"))
        .with(
            "properties",
            version < 3
                ? properties
                : properties.with("exactWeight", Document.of("type", "number")));
  }

  private static <T> Mapping<T> version2(Class<T> type) {
    return Mapping.of(type).withRenamed("name", "title");
  }

  private static <T> Mapping<T> version3(Class<T> type) {
    return version2(type).withLift(FarmVersions::upcastWeight, FarmVersions::downcastWeight);
  }

  private static Document upcastWeight(Document stored) {
    BigDecimal whole = stored.decimal("weight").orElse(BigDecimal.ZERO);
    BigDecimal weight =
        stored
            .decimal("exactWeight")
            .filter(exact -> round(exact) == whole.intValue())
            .orElse(whole);
    return stored.without("exactWeight").with("weight", weight);
  }

  private static Document downcastWeight(Document animal) {
    BigDecimal exact = animal.decimal("weight").orElse(BigDecimal.ZERO);
    return animal.with("weight", round(exact)).with("exactWeight", exact);
  }

  private static int round(BigDecimal weight) {
    return weight.setScale(0, RoundingMode.HALF_UP).intValueExact();
  }

  private static Document splitTitle(Document animal) {
    String[] parts = animal.text("title").orElse(" ").split(" ", 2);
    return animal.without("title").with("herd", parts[0]).with("call", parts[1]);
  }

  private static Document joinTitle(Document animal) {
    String title = animal.text("herd").orElse("") + " " + animal.text("call").orElse("");
    return animal.without("herd").without("call").with("title", title);
  }

  private static Animal1 animal1(Animal one) {
    List<Treatment1> treatments =
        one.treatments().stream().map(each -> new Treatment1(each.id(), each.drug())).toList();
    return new Animal1(one.id(), one.name(), round(one.weight()), one.status(), treatments);
  }

  private static Animal2 animal2(Animal one) {
    return new Animal2(
        one.id(), one.name(), round(one.weight()), one.status(), one.treatments(), one.tags());
  }

  private static Animal3 animal3(Animal one) {
    return new Animal3(
        one.id(), one.name(), one.weight(), one.status(), one.treatments(), one.tags());
  }

  private static List<Place1> places1(List<Place> places) {
    return places.stream()
        .map(place -> new Place1(place.id(), place.name(), places1(place.children())))
        .toList();
  }
}
