package dev.pleach.test.year;

import dev.pleach.test.CloudFolder;
import dev.pleach.test.year.NotesApp.Note;
import dev.pleach.test.year.StatusChecks.Expected;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One person uses a phone and a laptop each morning and evening. The devices sync through a cloud
 * drive, and on some evenings also in one network. The person keeps the recovery link on paper.
 */
class NotesYear extends NotesScreens {
  private static final int MORNING = 9;
  private static final int EVENING = 20;
  private static final int SECONDS_TO_WRITE = 5;
  private static final int SECONDS_TO_SYNC = 40;

  private record Replacement(Device<NotesApp> old, boolean isLost) {}

  private final CloudFolder drive;
  private final Copy cloud = new Copy("cloud");
  private final NotesWork work = new NotesWork(this);
  private final Accounts<NotesApp> accounts = new Accounts<>(this);
  private final FolderLabels labels = new FolderLabels();
  private List<Device<NotesApp>> online = List.of();
  private Optional<Replacement> replacement = Optional.empty();
  private String recoveryLink = "";

  NotesYear(World world) {
    super(world);
    drive = world.network.cloudFolder(NotesApp.FOLDER);
  }

  @Override
  void setUp() {
    Device<NotesApp> phone = install("phone");
    phone.app.create(link -> recoveryLink = link);
    addDevice(phone, "laptop");
  }

  private Device<NotesApp> install(String kind) {
    Rates.OfDevice rates = kind.equals("phone") ? Rates.PHONE : Rates.LAPTOP;
    return devices.install(kind, rates, options -> {}, NotesApp::new);
  }

  /** Connects devices to the cloud drive, and possibly to each other. */
  private void goOnline(List<Device<NotesApp>> group, boolean isSameNetwork) {
    online = group;
    labels.recordOnline(group);
    devices.connect(isSameNetwork ? group : List.of(), Optional.empty());
    for (Device<NotesApp> device : devices.all()) {
      // An application cannot tell whether the sync tool reaches the cloud.
      devices.setOnline(device, true);
      drive.setOnline(device.simulated, group.contains(device));
    }
  }

  private void stayOnline(int seconds) {
    devices.withoutCrash(
        () -> {
          devices.passSeconds(SECONDS_TO_WRITE);
          for (int second = SECONDS_TO_WRITE; second < seconds; second++) {
            devices.passSeconds(1);
            recordUploads();
          }
        });
  }

  /** Runs every second, because a later report of reading starts another upload. */
  private void recordUploads() {
    for (Device<NotesApp> device : online) {
      if (!device.hasFullDisk && drive.isUploaded(device.simulated)) {
        device.copy.unsent.forEach(operation -> operation.couldHaveLeft = true);
      }
    }
  }

  @Override
  void spendDay() {
    visit(MORNING);
    visit(EVENING);
    if (world.happensToday(Rates.Notes.LOSSES_OF_ALL_DEVICES_PER_YEAR) && replacement.isEmpty()) {
      recoverFromFolder();
    }
  }

  private void visit(int hour) {
    goOnline(List.of(), false);
    devices.suspendUntil(hour);
    if (hour == EVENING) {
      continueReplacement();
    }
    List<Device<NotesApp>> group = devices.all().stream().filter(this::isOnlineNow).toList();
    boolean isSameNetwork = hour == EVENING && world.chance(Rates.Notes.SAME_NETWORK_PROBABILITY);
    goOnline(group, isSameNetwork);
    devices.passSeconds(10);
    for (Device<NotesApp> device : devices.all()) {
      for (int i = world.between(0, Rates.Notes.ACTIONS_PER_VISIT_MAX); i > 0; i--) {
        work.act(device);
        labels.recordWrites(device, group);
        devices.pass(Duration.ofMillis(500));
      }
    }
    stayOnline(hour == EVENING ? SECONDS_TO_SYNC : SECONDS_TO_SYNC / 2);
    devices.all().forEach(status::checkStatusBar);
    reportUnlessLate(() -> labels.compare(working(devices.all())));
    if (hour == EVENING) {
      check();
      if (!working(group).isEmpty()) {
        browse(world.pick(working(group)), isSameNetwork && group.size() > 1);
      }
    }
  }

  private boolean isOnlineNow(Device<NotesApp> device) {
    double probability =
        device.rates.equals(Rates.PHONE)
            ? Rates.Notes.PHONE_ONLINE_PROBABILITY
            : Rates.Notes.LAPTOP_ONLINE_PROBABILITY;
    return !device.isAway(world.day()) && world.chance(probability);
  }

  private void check() {
    checkAfterSync(online, List.of(cloud), working(online).containsAll(devices.withAccess()));
  }

  /**
   * Reads a note. Once a week the user presses the sync button, and once a month empties the bin.
   */
  private void browse(Device<NotesApp> device, boolean isSameNetwork) {
    if (world.day() % 7 == 0 && !devices.isAnyDiskFull()) {
      status.sync(device, isSameNetwork ? "in one network" : "through the folder");
    }
    work.pickId().ifPresent(id -> read(device, id));
    if (world.day() % 30 == 29 && devices.isReady(device)) {
      work.emptyBin(device);
    }
  }

  private void read(Device<NotesApp> device, String id) {
    Optional<Note> shown = devices.isReady(device) ? device.app.find(id) : Optional.empty();
    shown.ifPresent(
        note -> {
          String word = world.pick(List.of((note.title() + " " + note.body()).split(" +")));
          if (!device.app.search(word).equals(List.of(note))) {
            findings.add(Symptom.WRONG_QUERY_RESULT, id, device + " does not find " + word);
          }
        });
    if (devices.isReady(device)) {
      data.openPhotos(device, id, PhotoVersions.of(device.app.database().collection("notes"), id));
    }
  }

  /** Requires "saved" if the other device is online, and can thus read the folder and report. */
  @Override
  Expected expectedStatus(Device<NotesApp> device) {
    boolean hasReader = working(online).size() > 1;
    return new Expected(hasReader, hasReader, true, true);
  }

  @Override
  void beforeDataLoss(Device<NotesApp> device) {
    labels.forget(device);
    super.beforeDataLoss(device);
  }

  @Override
  void replace(Device<NotesApp> device, boolean isLost) {
    if (replacement.isEmpty() && devices.all().stream().allMatch(one -> one.hasSynced)) {
      findings.countEvent(isLost ? "lost devices" : "replaced devices", device);
      replacement = Optional.of(new Replacement(device, isLost));
      if (isLost) {
        discardWithFolder(device);
      }
    }
  }

  private void discardWithFolder(Device<NotesApp> device) {
    drive.setOnline(device.simulated, false);
    discard(device);
  }

  private void continueReplacement() {
    if (replacement.isEmpty() || !devices.areAllAvailable()) {
      return;
    }
    Device<NotesApp> old = replacement.orElseThrow().old();
    boolean isLost = replacement.orElseThrow().isLost();
    Device<NotesApp> other =
        devices.all().stream().filter(device -> !device.equals(old)).findFirst().orElseThrow();
    goOnline(devices.all(), true);
    stayOnline(SECONDS_TO_SYNC);
    check();
    if (isLost) {
      // The lost device may outrank the other device, because it has used the link.
      devices.runUntilDone(
          other, "recovery link", () -> other.app.enterRecoveryLink(recoveryLink, other.user));
    }
    if (isLost ? accounts.removeDevice(other, old) : accounts.signOut(old)) {
      stayOnline(SECONDS_TO_SYNC);
      if (!isLost) {
        discardWithFolder(old);
      }
      replacement = Optional.empty();
      addDevice(other, old.user);
    }
  }

  /**
   * Destroys all devices. The user recovers on a new laptop from the cloud drive and the recovery
   * link, and then adds a new phone.
   */
  private void recoverFromFolder() {
    List<Device<NotesApp>> lost = devices.all();
    for (Device<NotesApp> device : lost) {
      // The devices are connected only while they reach the cloud, which must have the saved work.
      device.copy.unsent.stream()
          .filter(operation -> operation.wasShownAsSaved)
          .forEach(operation -> cloud.operations.set(operation.index));
      discardWithFolder(device);
    }
    Device<NotesApp> laptop = install("laptop");
    findings.countEvent("recoveries from a folder", laptop);
    goOnline(List.of(laptop), false);
    if (world.chance(Rates.Notes.EARLY_RECOVERY_PROBABILITY)) {
      devices.passSeconds(world.between(0, SECONDS_TO_WRITE));
    } else {
      stayOnline(SECONDS_TO_SYNC);
    }
    laptop.app.join(recoveryLink, laptop.user);
    stayOnline(SECONDS_TO_SYNC);
    if (!accounts.checkJoined(laptop, "with the recovery link")
        || !lost.stream().allMatch(device -> accounts.removeDevice(laptop, device))) {
      throw new IllegalStateException("the laptop cannot recover");
    }
    stayOnline(SECONDS_TO_SYNC);
    check();
    work.ids().forEach(id -> read(laptop, id));
    addDevice(laptop, "phone");
  }

  /** Lets a new device join, which opens the folder first. */
  private void addDevice(Device<NotesApp> inviter, String kind) {
    String link = devices.callUntilDone(inviter, "invite", () -> inviter.app.inviteDevice());
    Device<NotesApp> device = install(kind);
    goOnline(List.of(inviter, device), false);
    stayOnline(SECONDS_TO_SYNC);
    device.app.join(link, kind);
    status.checkBeforeFirstContact(device);
    goOnline(online, world.chance(Rates.Notes.SAME_NETWORK_PROBABILITY));
    stayOnline(2 * SECONDS_TO_SYNC);
    if (!accounts.checkJoined(device, "through the folder")) {
      throw new IllegalStateException("the " + kind + " cannot join");
    }
    check();
  }

  @Override
  void finish() {
    continueReplacement();
    goOnline(devices.all(), false);
    stayOnline(2 * SECONDS_TO_SYNC);
    check();
    for (Device<NotesApp> device : devices.all()) {
      work.ids().forEach(id -> read(device, id));
    }
  }
}
