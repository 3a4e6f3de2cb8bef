package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.test.year.FarmApp.Movement;
import dev.pleach.test.year.FarmVersions.Animal;
import dev.pleach.test.year.FarmVersions.Place;
import dev.pleach.test.year.FarmVersions.Site;
import dev.pleach.test.year.FarmVersions.Treatment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Describes the documents of the farm as {@linkplain Operation facts}. The facts include the fields
 * that the installed version does not know, because each version must preserve those fields.
 */
final class FarmFacts {
  static final String SITE = "site";
  static final String ANIMAL_PREFIX = "animal";
  static final String ITEM_PREFIX = "item";
  private static final String PARENT = "parent of ";

  private FarmFacts() {}

  /** Returns the facts of a document, or no facts if the installed version omits the document. */
  static Map<String, String> read(FarmApp app, String id) {
    if (id.equals(SITE)) {
      return read(app.sites, id, FarmFacts::of);
    }
    if (id.startsWith(ANIMAL_PREFIX)) {
      return read(app.animals, id, FarmFacts::of);
    }
    return id.startsWith(ITEM_PREFIX)
        ? app.stock
            .findById(id)
            .map(item -> Map.of(EXISTS, ONCE, "price", String.valueOf(item.price())))
            .orElse(Map.of())
        : app.movements.findById(id).map(FarmFacts::of).orElse(Map.of());
  }

  /** Adds a fact that no ledger allows if the installed version shows other values. */
  private static <L> Map<String, String> read(
      FarmForm<L, ?> form, String id, Function<L, Map<String, String>> describe) {
    Map<String, String> facts = new HashMap<>();
    form.find(id)
        .ifPresent(
            complete -> {
              facts.putAll(describe.apply(complete));
              form.findMismatch(id, complete)
                  .ifPresent(shown -> facts.put("installed version", shown + " for " + complete));
            });
    return facts;
  }

  static Map<String, String> of(Movement movement) {
    return Map.of(EXISTS, ONCE, "content", movement.toString());
  }

  static Map<String, String> of(Animal animal) {
    Map<String, String> facts = new HashMap<>(Map.of(EXISTS, ONCE));
    facts.put("name", animal.name());
    facts.put("weight", animal.weight().toPlainString());
    facts.put("status", animal.status().name());
    if (!animal.breed().equals(FarmVersions.UNKNOWN_BREED)) {
      facts.put("breed", animal.breed());
    }
    animal.tags().forEach(tag -> facts.put(tag, ONCE));
    for (Treatment treatment : animal.treatments()) {
      Screens.countCopy(facts, treatment.id());
      facts.put("drug of " + treatment.id(), String.valueOf(treatment.drug()));
      if (treatment.vet() != null) {
        facts.put("vet of " + treatment.id(), treatment.vet());
      }
    }
    return facts;
  }

  static Map<String, String> of(Site site) {
    Map<String, String> facts = new HashMap<>(Map.of(EXISTS, ONCE));
    addPlaces(site.places(), SITE, facts);
    return facts;
  }

  private static void addPlaces(List<Place> places, String parent, Map<String, String> facts) {
    for (Place place : places) {
      Screens.countCopy(facts, place.id());
      facts.put("name of " + place.id(), String.valueOf(place.name()));
      facts.put("area of " + place.id(), String.valueOf(place.area()));
      facts.put(PARENT + place.id(), parent);
      addPlaces(place.children(), place.id(), facts);
    }
  }

  /** Returns the operation of a user who has changed the facts of a document. */
  static Operation change(
      String description, String id, Map<String, String> before, Map<String, String> after) {
    Operation operation = new Operation(description);
    Set<String> fields = new TreeSet<>(before.keySet());
    fields.addAll(after.keySet());
    if (before.isEmpty()) {
      operation.keep(id);
    }
    fields.remove(EXISTS);
    for (String field : fields) {
      String seen = before.getOrDefault(field, ABSENT);
      String value = after.getOrDefault(field, ABSENT);
      if (!seen.equals(value) && field.startsWith(PARENT)) {
        // Several moves can have the same target, so the seen parent identifies no write.
        operation.set(id, field, value);
      } else if (!seen.equals(value)) {
        operation.replace(id, field, seen, value);
      }
    }
    return operation;
  }
}
