package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.SyncReason;
import dev.pleach.test.year.DiaryApp.Entry;
import dev.pleach.test.year.StatusChecks.Expected;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One person keeps a hosted diary on a single phone, which is often lost. If the seed is odd, the
 * diary has a recovery link on paper. Otherwise, the user writes a backup some days after the
 * status has asked for one. A new phone must show all work that a lost phone has shown as saved.
 */
final class DiaryYear extends Year<DiaryApp> {
  private static final int EVENING = 20;
  private static final int SECONDS_TO_SYNC = 20;

  /** The range of durations in which a connection ends during the sync. */
  private static final int BRIEF_MILLIS_MAX = 2_500;

  private final Host host;
  private final Accounts<DiaryApp> accounts = new Accounts<>(this);
  private final List<Operation> operations = new ArrayList<>();
  private final List<String> ids = new ArrayList<>();
  private Device<DiaryApp> phone;
  private Optional<String> recoveryLink = Optional.empty();
  private Optional<byte[]> backup = Optional.empty();

  DiaryYear(World world) {
    super(world);
    host = new Host(world);
  }

  @Override
  void setUp() {
    startDiary(world.plan.seed() % 2 != 0);
  }

  private void installPhone() {
    phone = devices.install("phone", Rates.Diary.PHONE, _ -> {}, DiaryApp::new);
    devices.connect(List.of(phone), host.ifUp());
  }

  private void startDiary(boolean hasRecoveryLink) {
    installPhone();
    DatabaseOptions options = DatabaseOptions.defaults();
    phone.app.create(
        hasRecoveryLink
            ? options.withRecoveryLink(link -> recoveryLink = Optional.of(link))
            : options,
        host.address());
    syncAndCheck();
  }

  private boolean hasPhone() {
    return devices.all().contains(phone);
  }

  private boolean canRecover() {
    return recoveryLink.isPresent() || backup.isPresent();
  }

  @Override
  void spendDay() {
    host.simulated.start();
    devices.suspendUntil(EVENING);
    host.beginDay();
    if (!hasPhone() && host.isUp()) {
      replaceLostPhone();
    }
    if (!hasPhone()) {
      return;
    }
    for (int i = world.between(0, Rates.Diary.WRITES_PER_DAY_MAX); i > 0; i--) {
      writeEntry();
    }
    if (host.isUp() && !phone.isAway(world.day())) {
      if (world.chance(Rates.Diary.BRIEF_CONNECTION_PROBABILITY)) {
        devices.connect(List.of(phone), host.ifUp());
        devices.pass(Duration.ofMillis(world.between(0, BRIEF_MILLIS_MAX)));
        devices.disconnectAll();
      } else {
        syncAndCheck();
      }
    }
    devices.passSeconds(1);
    lookAtStatusBar();
  }

  private void writeEntry() {
    if (!devices.isReady(phone)) {
      return;
    }
    String text = world.word();
    Optional<Entry> shown =
        ids.isEmpty() || !world.chance(Rates.Diary.EDIT_PROBABILITY)
            ? Optional.empty()
            : phone.app.find(world.pick(ids));
    if (shown.isPresent()) {
      String id = shown.get().id();
      Operation edit = new Operation("edit an entry").replace(id, "text", shown.get().text(), text);
      operations.add(edit);
      write(phone, edit, () -> phone.app.edit(id, text));
      return;
    }
    String id = "entry-" + world.nextSerial();
    Optional<Photo> photo =
        Optional.of(Photo.next(world)).filter(_ -> world.chance(Rates.Diary.PHOTO_PROBABILITY));
    Operation add = new Operation("add an entry").keep(id).set(id, "text", text);
    photo.ifPresent(one -> add.set(id, one.field(), ONCE));
    ids.add(id);
    operations.add(add);
    if (write(phone, add, () -> phone.app.add(id, text, photo))) {
      photo.filter(one -> one.length() % 2 == 0).ifPresent(one -> removePhoto(id, one));
    }
  }

  /**
   * Removes a photo before its upload. The earlier version must still have the photo after a loss.
   */
  private void removePhoto(String id, Photo photo) {
    Operation removal = new Operation("remove a photo").replace(id, photo.field(), ONCE, ABSENT);
    operations.add(removal);
    write(phone, removal, () -> phone.app.removePhotos(id));
  }

  /** Checks that "saved" needs the paper or the backup, and lets the user follow the remedy. */
  private void lookAtStatusBar() {
    status.checkStatusBar(phone);
    if (canRecover() || working(List.of(phone)).isEmpty()) {
      return;
    }
    Optional<SyncState> shown = phone.app.statusBar();
    if (shown.filter(SyncState::isSaved).isPresent()) {
      findings.add(Symptom.FALSE_SAVED, phone, "only this phone has the key");
    }
    if (shown.flatMap(SyncState::reason).equals(Optional.of(SyncReason.NO_RECOVERY))
        && world.chance(Rates.Diary.BACKUP_PROBABILITY_PER_DAY)) {
      backup = Optional.of(devices.callUntilDone(phone, "backup", () -> phone.app.backUp()));
      findings.countEvent("backups after a warning", phone);
    }
  }

  private void syncAndCheck() {
    devices.connect(List.of(phone), host.ifUp());
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
    checkAfterSync(List.of(phone), List.of(host.copy), true);
    if (!canRecover()
        && !working(List.of(phone)).isEmpty()
        && !phone.syncState().reason().equals(Optional.of(SyncReason.NO_RECOVERY))) {
      findings.add(Symptom.NOT_SAVED, phone, "without the remedy: " + phone.syncState());
    }
  }

  @Override
  Expected expectedStatus(Device<DiaryApp> device) {
    return new Expected(true, canRecover(), true, true);
  }

  /** The user never hands data over, because a new phone recovers the diary anyway. */
  @Override
  void replace(Device<DiaryApp> device, boolean isLost) {
    findings.countEvent("lost devices", device);
    // No other device exists, so the host must have the saved work.
    device.copy.unsent.stream()
        .filter(operation -> operation.wasShownAsSaved)
        .forEach(operation -> host.copy.operations.set(operation.index));
    discard(device);
  }

  private void replaceLostPhone() {
    if (!canRecover()) {
      giveDiaryUp();
      return;
    }
    Device<DiaryApp> lost = phone;
    installPhone();
    if (recoveryLink.isPresent()) {
      phone.app.enterRecoveryLink(recoveryLink.get(), host.simulated.address());
      findings.countEvent("recoveries of an only phone with the link", phone);
    } else {
      phone.app.restore(backup.orElseThrow(), host.address());
      findings.countEvent("recoveries of an only phone with a backup", phone);
    }
    devices.passSeconds(SECONDS_TO_SYNC);
    if (!accounts.checkJoined(phone, "with the host alone")
        || !accounts.removeDevice(phone, lost)) {
      throw new IllegalStateException("the new phone cannot recover");
    }
    backup = Optional.empty(); // The archives of a removed device grant no membership.
    syncAndCheck();
    openAllPhotos();
  }

  /** Begins a new diary with a recovery link, because nobody can decrypt the host's copy. */
  private void giveDiaryUp() {
    boolean wasSaved = phone.app.statusBar().filter(SyncState::isSaved).isPresent();
    findings.add(
        wasSaved ? Symptom.SAVED_WORK_LOST : Symptom.UNSAVED_WORK_LOST,
        phone,
        "the only key of the diary");
    operations.forEach(operation -> operation.state = Operation.State.VOID);
    startDiary(true);
  }

  private void openAllPhotos() {
    for (String id : ids) {
      data.openPhotos(phone, id, phone.app.photosOfAllVersions(id));
    }
  }

  @Override
  void finish() {
    host.endOutage();
    if (!hasPhone()) {
      replaceLostPhone();
    }
    syncAndCheck();
    openAllPhotos();
  }

  @Override
  public Map<String, String> facts(DiaryApp app, String id) {
    Map<String, String> facts = new HashMap<>();
    app.find(id)
        .ifPresent(
            entry -> {
              facts.putAll(Map.of(EXISTS, ONCE, "text", entry.text()));
              entry.photos().forEach(photo -> Screens.countCopy(facts, Photo.of(photo).field()));
            });
    return facts;
  }

  @Override
  public long countDocuments(DiaryApp app) {
    return app.count();
  }
}
