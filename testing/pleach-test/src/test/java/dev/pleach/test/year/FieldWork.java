package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.test.year.FieldApp.Job;
import dev.pleach.test.year.FieldApp.Part;
import dev.pleach.test.year.FieldApp.State;
import java.util.ArrayList;
import java.util.List;

/** Performs the edits of the office and the technicians, and records them in the ledger. */
final class FieldWork {
  private static final int PARTS = 8;

  /** A technician removes one of this many photos at once, usually before any upload. */
  private static final int PHOTOS_PER_REMOVAL = 3;

  private static final int REASSIGNED_RECENT_JOBS = 6;

  private final Year<FieldApp> year;
  private final World world;

  /** The ids of the jobs that are not archived. */
  private final List<String> current = new ArrayList<>();

  FieldWork(Year<FieldApp> year) {
    this.year = year;
    world = year.world;
  }

  List<String> currentJobs() {
    return List.copyOf(current);
  }

  void fillStock(Device<FieldApp> office) {
    for (int i = 0; i < PARTS; i++) {
      Part part = new Part("part" + i, 1000);
      Operation operation = new Operation("add a part").increment(part.id(), part.count());
      year.write(office, operation, () -> office.app.addPart(part));
    }
  }

  private String pickPart() {
    return "part" + world.between(0, PARTS - 1);
  }

  /** Plans the jobs of the day, and books a delivery. On Mondays, the office archives old jobs. */
  void dispatch(Device<FieldApp> office, List<String> technicians) {
    for (String technician : technicians) {
      if (world.chance(Rates.Field.JOB_PROBABILITY)) {
        plan(office, technician);
      }
    }
    if (world.chance(Rates.Field.DELIVERY_PROBABILITY) && !office.hasFullDisk) {
      String part = pickPart();
      Operation operation = new Operation("book a delivery").increment(part, 50);
      year.write(office, operation, () -> office.app.deliver(part, 50));
    }
    if (world.day() % 7 == 0) {
      List<String> active = world.ledger.idsWrittenSince(world.day() - 6);
      currentJobs().stream().filter(id -> !active.contains(id)).forEach(id -> archive(office, id));
    }
  }

  /** Lets a technician take a customer's call, and plan the job for any technician. */
  void takeCall(Device<FieldApp> phone, List<String> technicians) {
    if (!technicians.isEmpty() && world.chance(Rates.Field.JOB_PROBABILITY)) {
      plan(phone, world.pick(technicians));
    }
  }

  void plan(Device<FieldApp> device, String technician) {
    String id = "job" + world.nextSerial();
    String customer = world.word();
    Operation operation =
        new Operation("plan " + id)
            .keep(id)
            .set(id, "customer", customer)
            .set(id, "technician", technician)
            .set(id, "archived", false)
            .set(id, "state", State.OPEN);
    current.add(id);
    year.write(device, operation, () -> device.app.plan(id, customer, technician));
  }

  private void archive(Device<FieldApp> office, String id) {
    Operation operation = new Operation("archive").replace(id, "archived", false, true);
    if (year.devices.isReady(office)
        && (office.app.job(id).filter(job -> !job.archived()).isEmpty()
            || year.write(office, operation, () -> office.app.archive(id)))) {
      current.remove(id);
    }
  }

  /** Gives a recent open job to another technician. */
  void reassign(Device<FieldApp> office, List<String> technicians) {
    if (current.isEmpty() || technicians.isEmpty() || !year.devices.isReady(office)) {
      return;
    }
    int oldest = Math.max(0, current.size() - REASSIGNED_RECENT_JOBS);
    String id = world.pick(current.subList(oldest, current.size()));
    String technician = world.pick(technicians);
    office
        .app
        .job(id)
        .filter(job -> job.state() == State.OPEN && !job.technician().equals(technician))
        .map(job -> new Operation("reassign").set(id, "technician", technician))
        .ifPresent(
            operation -> year.write(office, operation, () -> office.app.reassign(id, technician)));
  }

  /** Lets a technician do most of the open jobs that the phone shows, and hand some over. */
  void doJobs(Device<FieldApp> phone, List<String> technicians) {
    if (!year.devices.isReady(phone)) {
      return;
    }
    for (Job job : phone.app.openJobs()) {
      if (!technicians.isEmpty() && world.chance(Rates.Field.HANDOVER_PROBABILITY)) {
        handOver(phone, job.id(), world.pick(technicians));
      } else if (world.chance(Rates.Field.FINISH_PROBABILITY)) {
        doJob(phone, job.id());
      }
    }
  }

  private void handOver(Device<FieldApp> phone, String id, String technician) {
    String remark = world.word();
    Operation operation =
        new Operation("hand over " + id).set(id, remark, ONCE).set(id, "technician", technician);
    year.writeIfPresent(phone, operation, () -> phone.app.handOver(id, remark, technician));
  }

  private void doJob(Device<FieldApp> phone, String id) {
    if (world.chance(Rates.Field.PHOTO_PROBABILITY)) {
      Photo photo = Photo.next(world);
      Operation operation = new Operation("add a photo").set(id, photo.field(), ONCE);
      if (year.writeIfPresent(phone, operation, () -> phone.app.addPhoto(id, photo.bytes()))
          && photo.length() % PHOTOS_PER_REMOVAL == 0) {
        Operation removal =
            new Operation("remove a photo").replace(id, photo.field(), ONCE, ABSENT);
        year.writeIfPresent(phone, removal, () -> phone.app.removePhoto(id, photo));
      }
    }
    String remark = world.word();
    String part = pickPart();
    int used = world.between(1, 3);
    Operation operation =
        new Operation("finish " + id)
            .set(id, remark, ONCE)
            .replace(id, "state", State.OPEN, State.DONE)
            .increment(part, -used);
    year.writeIfPresent(phone, operation, () -> phone.app.finish(id, remark, part, used));
  }
}
