package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.docdb.Filter;
import dev.pleach.test.CloudFolder;
import dev.pleach.test.year.StatusChecks.Expected;
import java.time.Duration;
import java.util.List;

/**
 * One person keeps notes on a phone with a cloud drive. A laptop confirms the first notes, and is
 * then lost, so the phone is the only device. The phone is often lost in the middle of an upload. A
 * new phone must then recover all work that was saved, and all other work of the earlier uploads.
 *
 * <p>The new phone uploads nothing, and the year continues with the old phone. One run can
 * therefore try many losses.
 */
final class PhoneNotesYear extends NotesScreens {
  private static final int MORNING = 9;
  private static final int EVENING = 20;
  private static final int SECONDS_TO_WRITE = 6;
  private static final int SECONDS_TO_SYNC = 40;
  private static final int ACTIONS_WITH_LAPTOP = 12;

  /** The range of the time in which the sync tool uploads a file. */
  private static final int UPLOAD_MILLIS_MIN = 1_000;

  private static final int UPLOAD_MILLIS_MAX = 5_000;

  /** An ordinary phone, whose losses this class draws. */
  private static final Rates.OfDevice PHONE = new Rates.OfDevice(2, 50, 6, 0, 0, 0, 0.5);

  private static final int DAYS_BETWEEN_REMOVALS = 7;

  /** The phone is lost in every upload after a removal or an offline day, and in some others. */
  private static final double LOSS_PROBABILITY = 0.02;

  private final CloudFolder drive;
  private final Copy cloud = new Copy("cloud");
  private final NotesWork work = new NotesWork(this);
  private final Accounts<NotesApp> accounts = new Accounts<>(this);
  private Device<NotesApp> phone;
  private String recoveryLink = "";
  private int lastUploadDay;

  PhoneNotesYear(World world) {
    super(world);
    drive = world.network.cloudFolder(NotesApp.FOLDER);
  }

  @Override
  void setUp() {
    phone = install("phone");
    phone.app.create(link -> recoveryLink = link);
    Device<NotesApp> laptop = install("laptop");
    devices.passSeconds(SECONDS_TO_SYNC);
    laptop.app.join(recoveryLink, laptop.user);
    for (int i = 0; i < ACTIONS_WITH_LAPTOP; i++) {
      act();
    }
    upload();
    devices.passSeconds(SECONDS_TO_SYNC);
    if (!accounts.checkJoined(laptop, "with the recovery link") || !phone.syncState().isSaved()) {
      throw new IllegalStateException("the first notes are not saved: " + phone.syncState());
    }
    drive.setOnline(laptop.simulated, false);
    discard(laptop);
  }

  private Device<NotesApp> install(String kind) {
    return devices.install(kind, PHONE, _ -> {}, NotesApp::new);
  }

  @Override
  void spendDay() {
    visit(MORNING);
    visit(EVENING);
  }

  private void visit(int hour) {
    drive.setOnline(phone.simulated, false);
    devices.suspendUntil(hour);
    devices.setOnline(phone, true);
    for (int i = world.between(0, Rates.Notes.ACTIONS_PER_VISIT_MAX); i > 0; i--) {
      act();
    }
    if (phone.isAway(world.day())
        || !world.chance(Rates.Notes.PHONE_ONLINE_PROBABILITY)
        || working(List.of(phone)).isEmpty()) {
      return;
    }
    boolean removes = hour == EVENING && (world.day() + 1) % DAYS_BETWEEN_REMOVALS == 0;
    if (removes) {
      eraseOrPurge();
    }
    if (removes || world.day() > lastUploadDay + 1 || world.chance(LOSS_PROBABILITY)) {
      loseDuringUpload();
    }
    upload();
  }

  private void act() {
    work.act(phone);
    devices.passSeconds(SECONDS_TO_WRITE);
  }

  /** Erases the newest note, or purges the first note, which is never in the bin. */
  private void eraseOrPurge() {
    List<String> ids = work.ids();
    if (ids.size() > 1 && world.chance(0.5)) {
      devices.runUntilDone(phone, "erase", () -> phone.app.erase(List.of(ids.getLast())));
      Operation operation = new Operation("erase").set(ids.getLast(), NotesWork.ERASED, ONCE);
      ledger.record(operation, phone.copy, world.day());
    } else {
      Filter first = Filter.eq("_id", ids.getFirst());
      devices.runUntilDone(
          phone, "purge", () -> phone.app.database().collection("notes").purgeHistory(first));
    }
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_WRITE));
  }

  private void upload() {
    drive.setOnline(phone.simulated, true);
    devices.withoutCrash(
        () -> {
          devices.passSeconds(2 * SECONDS_TO_WRITE);
          while (!drive.isUploaded(phone.simulated)) {
            devices.passSeconds(1);
          }
        });
    phone.copy.unsent.forEach(operation -> operation.couldHaveLeft = true);
    checkAfterSync(List.of(phone), List.of(cloud), false);
    lastUploadDay = world.day();
  }

  private void loseDuringUpload() {
    drive.setOnline(phone.simulated, true);
    devices.pass(Duration.ofMillis(world.between(UPLOAD_MILLIS_MIN, UPLOAD_MILLIS_MAX)));
    drive.setOnline(phone.simulated, false);
    findings.countEvent("losses during an upload", phone);

    Device<NotesApp> next = install("new phone");
    devices.passSeconds(SECONDS_TO_WRITE);
    drive.setOnline(next.simulated, false);
    next.app.join(recoveryLink, next.user);
    next.copy.operations.or(cloud.operations);
    devices.passSeconds(SECONDS_TO_SYNC);
    if (accounts.checkJoined(next, "after a loss during an upload")) {
      reportUnlessLate(() -> data.compare(next, work.ids()));
      for (String id : work.ids()) {
        data.openPhotos(next, id, PhotoVersions.of(next.app.database().collection("notes"), id));
      }
    }
    devices.discard(next);
  }

  /** Expects only "in the folder", because no other device reads the folder. */
  @Override
  Expected expectedStatus(Device<NotesApp> device) {
    return new Expected(false, false, true, true);
  }

  @Override
  void replace(Device<NotesApp> device, boolean isLost) {
    throw new IllegalStateException("the rates of the phone include no replacement");
  }

  @Override
  void finish() {
    devices.setOnline(phone, true);
    upload();
    eraseOrPurge();
    loseDuringUpload();
  }
}
