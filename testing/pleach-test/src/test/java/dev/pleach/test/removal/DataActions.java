package dev.pleach.test.removal;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteResult;
import dev.pleach.simulator.SeededRandom;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** Performs the actions that write and read documents and photos. */
final class DataActions {
  /** The field that subscriptions select by, with the values 0 and 1. */
  static final String GROUP = "group";

  private static final String INSERTED = "inserted";

  private DataActions() {}

  static void insert(Simulation simulation, SeededRandom random) {
    String name = random.pick(Simulation.COLLECTIONS);
    drawHolder(simulation, random, name)
        .ifPresent(device -> insert(simulation, device, name, Document.EMPTY, random));
  }

  private static String insert(
      Simulation simulation, Device device, String name, Document fields, SeededRandom random) {
    String id = simulation.newName("doc");
    int group = random.nextInt(2);
    String photo = fields.equals(Document.EMPTY) ? "" : " with a photo";
    simulation.log(device + " inserts " + name + "/" + id + photo + " in group " + group);
    Document document = fields.with("_id", id).with(GROUP, group).with(INSERTED, true);
    WriteResult result = device.database().collection(name).insertOne(document);
    simulation.ledger.add(new Item.Write(device, name, id, INSERTED, result.commits().get(0)));
    return id;
  }

  static void update(Simulation simulation, SeededRandom random) {
    List<Item.Write> writes = simulation.ledger.required(Item.Write.class);
    if (writes.isEmpty()) {
      return;
    }
    Item.Write target = random.pick(writes);
    String name = target.collection();
    Optional<Device> found = simulation.drawDevice(random, one -> shows(one, name, target.id()));
    if (found.isPresent()) {
      Device device = found.orElseThrow();
      String field = simulation.newName("field");
      simulation.log(device + " sets " + name + "/" + target.id() + "." + field);
      Collection collection = device.database().collection(name);
      collection
          .updateOne(Filter.eq("_id", target.id()), Update.set(field, true))
          .commits()
          .forEach(
              commit ->
                  simulation.ledger.add(new Item.Write(device, name, target.id(), field, commit)));
    }
  }

  static void addPhotos(Simulation simulation, SeededRandom random) throws IOException {
    String name = random.chance(0.8) ? "album" : "notes";
    Optional<Device> found = drawHolder(simulation, random, name);
    for (int left = random.between(1, 2); found.isPresent() && left > 0; left--) {
      Device device = found.orElseThrow();
      byte[] bytes = new byte[random.between(20_000, 30_000)];
      random.fill(bytes);
      Attachment photo =
          device.pleach().attachments().put(new ByteArrayInputStream(bytes), "image/jpeg");
      String id = insert(simulation, device, name, Document.of("photo", photo), random);
      simulation.ledger.add(new Item.Photo(device, name, id, photo, Value.of(bytes)));
    }
  }

  /** Opens the photos of all documents that a device shows. A download may find no source. */
  static void openPhotos(Simulation simulation, SeededRandom random) {
    Optional<Device> found = simulation.drawDevice(random, Device::isJoined);
    if (found.isEmpty()) {
      return;
    }
    Device device = found.orElseThrow();
    simulation.log(device + " opens its photos");
    for (Item.Photo photo : simulation.ledger.required(Item.Photo.class)) {
      if (shows(device, photo.collection(), photo.id()) && !canRead(device, photo)) {
        simulation.logResult(photo.name() + " is unavailable");
        return;
      }
    }
  }

  /** Returns true if a device reads the original bytes of a photo, from any source. */
  static boolean canRead(Device device, Item.Photo photo) {
    try (InputStream in = device.pleach().attachments().open(photo.attachment())) {
      return Value.of(in.readAllBytes()).equals(photo.content());
    } catch (IOException e) {
      return false;
    }
  }

  static void removePhoto(Simulation simulation, SeededRandom random) {
    List<Item.Photo> photos = simulation.ledger.required(Item.Photo.class);
    if (photos.isEmpty()) {
      return;
    }
    Item.Photo photo = random.pick(photos);
    simulation
        .drawDevice(random, one -> shows(one, photo.collection(), photo.id()))
        .ifPresent(
            device -> {
              simulation.log(device + " removes " + photo.name());
              // The write may be durable although a crash interrupts the call.
              simulation.ledger.release(photo);
              Collection collection = device.database().collection(photo.collection());
              collection.updateOne(Filter.eq("_id", photo.id()), Update.unset("photo"));
            });
  }

  static Optional<Device> drawHolder(Simulation simulation, SeededRandom random, String name) {
    return simulation.drawDevice(random, device -> device.localCollections().contains(name));
  }

  private static boolean shows(Device device, String name, String id) {
    return device.localCollections().contains(name)
        && device.database().collection(name).findById(id).isPresent();
  }
}
