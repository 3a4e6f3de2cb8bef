package dev.pleach.test.year;

import static dev.pleach.test.year.FarmFacts.SITE;

import dev.pleach.test.year.FarmApp.Item;
import dev.pleach.test.year.FarmApp.Movement;
import dev.pleach.test.year.FarmVersions.Animal;
import dev.pleach.test.year.FarmVersions.Place;
import dev.pleach.test.year.FarmVersions.Site;
import dev.pleach.test.year.FarmVersions.Status;
import dev.pleach.test.year.FarmVersions.Treatment;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Makes the writes of the farm's users. Each version edits only the fields that it knows. */
final class FarmWork {
  private static final int ITEMS = 4;
  private static final int PLACES_PER_AREA_MAX = 6;

  /** The users work on the latest animals, so that concurrent edits are frequent. */
  private static final int CURRENT_ANIMALS = 8;

  /** The ids of all animals, in the order of their inserts. */
  final List<String> animals = new ArrayList<>();

  private final List<Movement> movements = new ArrayList<>();

  /** The version that has made each write. */
  final Map<Operation, Integer> versions = new LinkedHashMap<>();

  private final Year<FarmApp> year;
  private final World world;

  FarmWork(Year<FarmApp> year) {
    this.year = year;
    world = year.world;
  }

  void fillDatabase(Device<FarmApp> office) {
    Site site = new Site(SITE, List.of(newPlace(office), newPlace(office)));
    Operation operation = FarmFacts.change("add the site", SITE, Map.of(), FarmFacts.of(site));
    write(office, operation, () -> office.app.sites.insert(site));
    for (int i = 0; i < ITEMS; i++) {
      Item item = new Item(FarmFacts.ITEM_PREFIX + i, 1000, world.nextSerial());
      write(
          office,
          new Operation("add an item")
              .keep(item.id())
              .set(item.id(), "price", item.price())
              .increment(item.id(), item.count()),
          () -> office.app.stock.insertOne(item));
    }
    for (int i = 0; i < CURRENT_ANIMALS; i++) {
      addAnimal(office);
    }
  }

  /** Makes one write, unless the device lacks the document that the user has chosen. */
  void act(Device<FarmApp> device) {
    if (!year.devices.isReady(device)) {
      return;
    }
    if (world.chance(Rates.Farm.NEW_ANIMAL_PROBABILITY)) {
      addAnimal(device);
    } else if (world.chance(Rates.Farm.PLACE_PROBABILITY)) {
      device.app.sites.find(SITE).ifPresent(site -> editSite(device, site));
    } else if (world.chance(Rates.Farm.STOCK_PROBABILITY)) {
      String id = FarmFacts.ITEM_PREFIX + world.between(0, ITEMS - 1);
      device.app.stock.findById(id).ifPresent(item -> changeStock(device, item));
    } else {
      String id = animals.get(animals.size() - world.between(1, CURRENT_ANIMALS));
      device.app.animals.find(id).ifPresent(animal -> editAnimal(device, animal));
    }
  }

  private boolean write(Device<FarmApp> device, Operation operation, Runnable call) {
    int version = device.app.version;
    versions.put(operation, version);
    world.findings.count("farm writes of version " + version);
    return year.write(device, operation, call);
  }

  void addAnimal(Device<FarmApp> device) {
    int version = device.app.version;
    Animal animal =
        new Animal(
            FarmFacts.ANIMAL_PREFIX + world.nextSerial(),
            "north",
            world.word(),
            newWeight(version),
            Status.ACTIVE,
            List.of(newTreatment(version)),
            Set.of(),
            version >= 4 ? world.word() : FarmVersions.UNKNOWN_BREED);
    animals.add(animal.id());
    write(
        device,
        FarmFacts.change("add an animal", animal.id(), Map.of(), FarmFacts.of(animal)),
        () -> device.app.animals.insert(animal));
  }

  /** Returns a weight whose rounded value is unique, so that each weighing changes both fields. */
  private BigDecimal newWeight(int version) {
    BigDecimal whole = BigDecimal.valueOf(2L * world.nextSerial());
    return version < 3 ? whole : whole.add(BigDecimal.valueOf(25L * world.between(0, 3), 2));
  }

  private Treatment newTreatment(int version) {
    String vet = version >= 2 ? world.word() : null;
    return new Treatment("treatment" + world.nextSerial(), world.word(), vet);
  }

  private void editAnimal(Device<FarmApp> device, Animal seen) {
    FarmApp app = device.app;
    Animal changed = edited(seen, app.version);
    Map<String, String> before = FarmFacts.of(seen);
    Map<String, String> after = FarmFacts.of(changed);
    Operation edit = FarmFacts.change("edit in version " + app.version, seen.id(), before, after);
    // An old version restores only the rounded weight, which the guide to schemas mentions.
    boolean restoresAllFacts =
        app.version >= 3 || seen.weight().scale() == 0 || seen.weight().equals(changed.weight());
    if (write(device, edit, () -> app.animals.update(seen, changed))
        && device.app.equals(app)
        && !device.isConnected
        && restoresAllFacts
        && changed.status() == seen.status()
        && world.chance(Rates.Farm.UNDO_PROBABILITY)) {
      world.findings.count("farm undos");
      write(device, FarmFacts.change("undo", seen.id(), after, before), app.undo::undo);
    }
  }

  private Animal edited(Animal seen, int version) {
    String call = seen.call();
    BigDecimal weight = seen.weight();
    Status status = seen.status();
    List<Treatment> treatments = new ArrayList<>(seen.treatments());
    Set<String> tags = new HashSet<>(seen.tags());
    String breed = seen.breed();
    int kind = world.between(0, 19);
    if (kind < 2) {
      call = world.word();
    } else if (kind < 5) {
      treatments.add(world.between(0, treatments.size()), newTreatment(version));
    } else if (kind < 9 && !treatments.isEmpty()) {
      // The user corrects a drug, and moves another treatment in the same write.
      int index = world.between(0, treatments.size() - 1);
      Treatment wrong = treatments.get(index);
      treatments.set(index, new Treatment(wrong.id(), world.word(), wrong.vet()));
      Collections.rotate(treatments, 1);
    } else if (kind == 9 && status == Status.ACTIVE) {
      status = Status.SOLD;
    } else if (kind < 12 && version >= 2) {
      tags.add("tag" + world.nextSerial());
    } else if (kind < 14 && version >= 4) {
      breed = world.word();
    } else {
      weight = newWeight(version);
    }
    return new Animal(seen.id(), seen.herd(), call, weight, status, treatments, tags, breed);
  }

  private Place newPlace(Device<FarmApp> device) {
    int number = world.nextSerial();
    return new Place(
        "place" + number, world.word(), device.app.version >= 2 ? number : 0, List.of());
  }

  /** Adds, moves or edits a place below one of the two top-level places. */
  private void editSite(Device<FarmApp> device, Site seen) {
    List<List<Place>> children =
        seen.places().stream().<List<Place>>map(top -> new ArrayList<>(top.children())).toList();
    int side = world.between(0, 1);
    List<Place> places = children.get(side);
    if (places.isEmpty() || (places.size() < PLACES_PER_AREA_MAX && world.chance(0.2))) {
      places.add(newPlace(device));
    } else if (world.chance(0.4)) {
      children.get(1 - side).add(places.remove(world.between(0, places.size() - 1)));
    } else {
      int index = world.between(0, places.size() - 1);
      Place old = places.get(index);
      places.set(
          index,
          device.app.version >= 2 && world.chance(0.5)
              ? new Place(old.id(), old.name(), world.nextSerial(), old.children())
              : new Place(old.id(), world.word(), old.area(), old.children()));
    }
    Site changed =
        new Site(
            SITE,
            Stream.of(0, 1).map(i -> withChildren(seen.places().get(i), children.get(i))).toList());
    write(
        device,
        FarmFacts.change("edit a place", SITE, FarmFacts.of(seen), FarmFacts.of(changed)),
        () -> device.app.sites.update(seen, changed));
  }

  private static Place withChildren(Place place, List<Place> children) {
    return new Place(place.id(), place.name(), place.area(), children);
  }

  private void changeStock(Device<FarmApp> device, Item item) {
    if (device.user.equals(FarmApp.OFFICE) && world.chance(0.3)) {
      Item changed = new Item(item.id(), item.count(), world.nextSerial());
      write(
          device,
          new Operation("change a price")
              .replace(item.id(), "price", item.price(), changed.price()),
          () -> device.app.stock.updateOne(item, changed));
      return;
    }
    String id = device.app.ownId("movement" + world.nextSerial());
    Instant now = device.simulated.now().truncatedTo(ChronoUnit.MILLIS);
    long quantity = world.between(1, 20) * (world.chance(0.5) ? 1L : -1L);
    Movement movement = new Movement(id, item.id(), quantity, now);
    movements.add(movement);
    Operation operation = FarmFacts.change("move stock", id, Map.of(), FarmFacts.of(movement));
    write(device, operation.increment(item.id(), quantity), () -> device.app.move(movement));
  }

  /** Returns the sums of the recent movements that a device shows, by item. */
  Map<String, Long> expectedReport(FarmApp app, Instant since) {
    Map<String, Long> sums = new TreeMap<>();
    movements.stream()
        .filter(one -> !one.at().isBefore(since) && app.movements.findById(one.id()).isPresent())
        .forEach(one -> sums.merge(one.item(), one.quantity(), Long::sum));
    return sums;
  }
}
