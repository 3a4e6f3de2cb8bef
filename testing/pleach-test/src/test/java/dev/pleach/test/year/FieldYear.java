package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.replica.Coverage;
import dev.pleach.test.year.StatusChecks.Expected;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An office and seven technicians work on five days a week, with a host. The phones sync in the
 * office each morning, have a poor connection during the day, and reach only the host in the
 * evening, when the office computer is off.
 *
 * <p>If the seed is odd, the office also closes for days. The technicians then plan the jobs, and
 * the phones get their jobs only by scanning the host.
 */
class FieldYear extends Year<FieldApp> {
  private static final int SECONDS_TO_SYNC = 10;
  private static final int SECONDS_AFTER_LATE_DIAL = 2;
  private static final int FIRST_CLOSURE_DAY_MAX = 21;
  private static final int METERED_FACTOR_MAX = 5;
  private static final int TEAM_MEETING_INTERVAL_DAYS = 35;

  private final Host host;
  final FieldStaff staff;
  final FieldWork work = new FieldWork(this);
  private final FieldChecks checks = new FieldChecks(this);

  /** The last day on which each phone is in a metered network. */
  private final Map<Device<FieldApp>, Integer> lastMeteredDays = new HashMap<>();

  /** The phones whose user has turned the scans off. */
  private final Set<Device<FieldApp>> withoutScans = new HashSet<>();

  /** The phones whose setting for scans has been replaced by the setting of a backup. */
  private final Set<Device<FieldApp>> restored = new HashSet<>();

  private int lastClosedDay = -1;

  FieldYear(World world) {
    super(world);
    host = new Host(world);
    staff = new FieldStaff(this, host);
  }

  @Override
  void setUp() {
    staff.createDatabase();
    work.fillStock(staff.office());
    for (int i = 0; i < Rates.Field.TECHNICIANS; i++) {
      staff.hire();
    }
    syncInOffice(staff.phones());
  }

  @Override
  void spendDay() {
    host.beginDay();
    if (world.happensToday(Rates.Field.STAFF_CHANGES_PER_YEAR)) {
      staff.changeStaff();
    }
    staff.phones().forEach(this::chooseScans);
    if (world.day() % 7 >= 5) {
      return;
    }
    boolean isOpen = world.day() > lastClosedDay;
    if (isOpen) {
      spendMorning();
    } else {
      spendMorningWithoutOffice();
    }
    spendWorkingHours(isOpen);
    if (isOpen && hasClosures() && closesToday()) {
      closeOffice();
    }
    devices.idleUntil(19);
    syncWithHost(phonesOnline(Rates.Field.LATER_ONLINE_PROBABILITY));
  }

  /** Returns true if the office closes for days in this run. */
  boolean hasClosures() {
    return world.plan.seed() % 2 != 0;
  }

  /** Draws a closure. Even a short run must have one closure. */
  private boolean closesToday() {
    return world.chance(Rates.Field.CLOSURE_PROBABILITY)
        || (lastClosedDay < 0 && world.day() >= FIRST_CLOSURE_DAY_MAX);
  }

  /** Lets a technician turn the scans off in a metered network, and on again afterwards. */
  private void chooseScans(Device<FieldApp> phone) {
    if (phone.hasSynced
        && world.happensToday(Rates.Field.METERED_PERIODS_PER_PHONE_AND_YEAR, METERED_FACTOR_MAX)) {
      findings.countEvent("metered periods", phone);
      lastMeteredDays.put(phone, world.day() + world.between(0, Rates.Field.METERED_DAYS_MAX - 1));
    }
    boolean isMetered = world.day() <= lastMeteredDays.getOrDefault(phone, -1);
    if (!working(List.of(phone)).isEmpty()
        && (restored.remove(phone) || isMetered != withoutScans.contains(phone))) {
      devices.runUntilDone(
          phone, "setScansHosts", () -> phone.app.pleach.setScansHosts(!isMetered));
      if (isMetered) {
        withoutScans.add(phone);
      } else {
        withoutScans.remove(phone);
      }
    }
  }

  @Override
  void beforeDataLoss(Device<FieldApp> device) {
    super.beforeDataLoss(device);
    restored.add(device);
  }

  /** Uploads the office's last changes, which no phone has seen, and closes the office. */
  private void closeOffice() {
    devices.idleUntil(17);
    work.dispatch(staff.office(), staff.available());
    work.reassign(staff.office(), staff.available());
    syncInOffice(List.of());
    findings.countEvent("office closures", staff.office());
    lastClosedDay =
        world.day() + world.between(Rates.Field.CLOSURE_DAYS_MIN, Rates.Field.CLOSURE_DAYS_MAX);
  }

  private void spendMorningWithoutOffice() {
    devices.idleUntil(8);
    devices.all().forEach(status::readProblems);
    phonesOnline(Rates.Field.MORNING_ONLINE_PROBABILITY)
        .forEach(phone -> syncWithHost(List.of(phone)));
  }

  private void spendMorning() {
    devices.idleUntil(8);
    // The next sync may end a split that has lasted for the night or the weekend.
    devices.all().forEach(status::readProblems);
    staff.performTasks();
    devices.connect(List.of(staff.office()), host.ifUp());
    devices.passSeconds(5);
    work.dispatch(staff.office(), staff.available());
    List<Device<FieldApp>> phones = phonesOnline(Rates.Field.MORNING_ONLINE_PROBABILITY);
    if (world.day() % TEAM_MEETING_INTERVAL_DAYS == 0) {
      syncInOffice(phones);
    } else {
      phones.forEach(phone -> syncInOffice(List.of(phone)));
    }
    if (host.isUp() && !phones.isEmpty() && !work.currentJobs().isEmpty()) {
      viewPhotos(world.pick(work.currentJobs()));
    }
  }

  /** Returns the phones that have a signal. The phones find each other through the host. */
  private List<Device<FieldApp>> phonesOnline(double probability) {
    return staff.phones().stream()
        .filter(phone -> host.isUp() && !phone.isAway(world.day()) && world.chance(probability))
        .toList();
  }

  private List<Device<FieldApp>> withOffice(List<Device<FieldApp>> phones) {
    return Stream.concat(Stream.of(staff.office()), phones.stream()).toList();
  }

  /**
   * Returns the operations that both the office and the host have. A phone can be complete as soon
   * as one of them is connected.
   */
  private Copy sharedByOfficeAndHost() {
    Copy shared = host.copy.backUp();
    shared.operations.and(staff.office().copy.operations);
    return shared;
  }

  void syncInOffice(List<Device<FieldApp>> phones) {
    List<Device<FieldApp>> group = withOffice(phones);
    devices.connect(group, host.ifUp());
    checks.pollUntilComplete(working(phones), sharedByOfficeAndHost());
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
    if (working(phones).stream().anyMatch(phone -> phone.app.coverage() == Coverage.SYNCING)) {
      // A phone that has scanned the host syncs again when a repeated dial reaches the office.
      devices.withoutCrash(() -> devices.passSeconds(SECONDS_AFTER_LATE_DIAL));
    }
    if (host.isUp() && working(group).contains(staff.office())) {
      String situation = "in the office";
      working(phones).forEach(phone -> checks.checkServed(phone, host.copy, situation));
      // Every connection includes the host, so the host has all saved work.
      checkAfterSync(group, List.of(host.copy), true);
      Device<FieldApp> device = world.pick(working(group));
      if (callsSync(Rates.Field.SYNC_BUTTON_PROBABILITY)) {
        if (isPartial(device)) {
          checks.sync(device, host.copy, situation);
        } else {
          status.sync(device, situation);
        }
      }
    }
  }

  private boolean callsSync(double probability) {
    return world.chance(probability) && !devices.isAnyDiskFull();
  }

  /** Connects phones with the host while the office is off, and checks the phones. */
  void syncWithHost(List<Device<FieldApp>> phones) {
    String situation = "with the host alone";
    devices.connect(phones, host.ifUp());
    if (!scanning(phones).isEmpty() && callsSync(Rates.Field.BACKGROUND_SYNC_PROBABILITY)) {
      checks.sync(world.pick(scanning(phones)), host.copy, situation);
    }
    checks.pollUntilComplete(scanning(phones), host.copy);
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
    for (Device<FieldApp> phone : working(phones)) {
      status.checkStatusBar(phone);
      status.compareAfterSync(phone, Expected.SYNCED, situation).forEach(findings::add);
      if (withoutScans.contains(phone)) {
        checks.checkWithoutScan(phone);
      } else {
        checks.checkServed(phone, host.copy, situation);
      }
      ledger.send(phone.copy, host.copy);
    }
    // The office can have the only copy of saved work, if a connection was too short for the host.
    checkAfterSync(scanning(phones), List.of(host.copy), false);
    for (Device<FieldApp> phone : working(phones)) {
      if (callsSync(Rates.Field.SYNC_BUTTON_PROBABILITY)) {
        if (withoutScans.contains(phone)) {
          status.sync(phone, situation + " and without scans");
        } else {
          checks.sync(phone, host.copy, situation);
        }
      }
    }
  }

  private List<Device<FieldApp>> scanning(List<Device<FieldApp>> phones) {
    return working(phones).stream().filter(phone -> !withoutScans.contains(phone)).toList();
  }

  private void viewPhotos(String id) {
    for (Device<FieldApp> office : working(List.of(staff.office()))) {
      data.openPhotos(office, id, PhotoVersions.of(office.app.database().collection("jobs"), id));
    }
  }

  private void spendWorkingHours(boolean isOfficeOpen) {
    devices.idleUntil(world.between(11, 14));
    List<Device<FieldApp>> phones = phonesOnline(Rates.Field.LATER_ONLINE_PROBABILITY);
    devices.connect(isOfficeOpen ? withOffice(phones) : phones, host.ifUp());
    passBriefly();
    Copy source = isOfficeOpen ? sharedByOfficeAndHost() : host.copy;
    phones.forEach(phone -> checks.checkStatus(phone, source));
    staff.phones().forEach(phone -> work.doJobs(phone, staff.available()));
    if (!isOfficeOpen) {
      staff.phones().forEach(phone -> work.takeCall(phone, staff.available()));
    } else if (world.chance(Rates.Field.REASSIGN_PROBABILITY)) {
      work.reassign(staff.office(), staff.available());
    }
    passBriefly();
    devices.disconnectAll();
    devices.passSeconds(1);
    devices.all().forEach(status::checkStatusBar);
  }

  /** Passes a time that is sometimes too short for a sync. */
  private void passBriefly() {
    devices.pass(Duration.ofMillis(world.chance(0.3) ? world.between(0, 200) : 2000));
  }

  @Override
  void replace(Device<FieldApp> device, boolean isLost) {
    staff.replace(device, isLost);
  }

  @Override
  void finish() {
    host.simulated.start();
    syncInOffice(staff.phones());
    ledger.idsWrittenSince(0).forEach(this::viewPhotos);
  }

  @Override
  public Map<String, String> facts(FieldApp app, String id) {
    Map<String, String> facts = new HashMap<>();
    app.job(id)
        .ifPresent(
            job -> {
              facts.put(EXISTS, ONCE);
              facts.put("customer", job.customer());
              facts.put("technician", job.technician());
              facts.put("archived", String.valueOf(job.archived()));
              facts.put("state", job.state().name());
              job.remarks().forEach(remark -> Screens.countCopy(facts, remark));
              job.photos().forEach(photo -> Screens.countCopy(facts, Photo.of(photo).field()));
            });
    return facts;
  }

  @Override
  public long countDocuments(FieldApp app) {
    return app.countJobs();
  }

  @Override
  public long counter(FieldApp app, String name) {
    return app.countParts(name);
  }

  @Override
  public boolean isPartial(Device<FieldApp> device) {
    return !device.equals(staff.office());
  }

  /** A phone must show exactly the jobs that match its subscription. */
  @Override
  public Set<String> allowedPresence(Ledger ledger, Device<FieldApp> device, String id) {
    return isPartial(device)
        ? checks.allowedPresence(device.copy, device.user, id)
        : ledger.allowed(device.copy, id, EXISTS);
  }
}
