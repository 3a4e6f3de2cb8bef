package dev.pleach.test.year;

import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.SyncResult;
import dev.pleach.test.year.FarmApp.Item;
import dev.pleach.test.year.FarmVersions.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An office and four workers keep the records of a farm, with a host. The users work offline, and
 * sync one by one in the evening. The application is upgraded three times, and one phone skips two
 * versions. At a meeting, the devices of all versions sync with each other. The operator moves the
 * farm to a new shard every three months.
 */
class FarmYear extends Year<FarmApp> {
  private static final int SECONDS_TO_SYNC = 10;
  private static final int MEETING_INTERVAL_DAYS = 14;
  private static final int FIRST_MOVE_DAY = 8;
  private static final int MOVE_INTERVAL_DAYS = 90;
  private static final int DAYS_PER_DIAGNOSIS = 15;
  private static final Duration REPORT_PERIOD = Duration.ofDays(30);

  final FarmStaff staff;
  final FarmWork work = new FarmWork(this);
  private final Host host;

  /** The devices whose last connection may have been too short for a sync. */
  private final Set<Device<FarmApp>> withInterruptedSync = new HashSet<>();

  FarmYear(World world) {
    super(world);
    host = new Host(world);
    staff = new FarmStaff(this, host);
  }

  @Override
  void setUp() {
    staff.createDatabase();
    work.fillDatabase(staff.office());
    staff.hire();
    meet(devices.all());
  }

  @Override
  void spendDay() {
    host.beginDay();
    staff.upgrade();
    staff.performTask();
    devices.suspendUntil(12);
    workInTheField();
    if (!host.isUp()) {
      return;
    }
    if (world.day() % MOVE_INTERVAL_DAYS == FIRST_MOVE_DAY) {
      devices.all().forEach(device -> devices.setOnline(device, false));
      host.moveCustomer();
    }
    List<Device<FarmApp>> present =
        devices.all().stream().filter(device -> !device.isAway(world.day())).toList();
    if (world.day() % MEETING_INTERVAL_DAYS == MEETING_INTERVAL_DAYS - 1) {
      meet(present);
    } else {
      present.stream()
          .filter(device -> world.chance(Rates.Farm.EVENING_SYNC_PROBABILITY))
          .forEach(this::syncWithHost);
    }
  }

  private void workInTheField() {
    IntSummaryStatistics versions =
        devices.all().stream().mapToInt(device -> device.app.version).summaryStatistics();
    if (versions.getMax() - versions.getMin() == FarmVersions.LATEST - 1) {
      findings.count("days with a device three versions behind");
    }
    for (Device<FarmApp> device : devices.all()) {
      for (int i = world.between(0, Rates.Farm.WRITES_PER_DAY_MAX); i > 0; i--) {
        work.act(device);
      }
    }
    // A phone has a signal for a moment, which is sometimes too short for a sync.
    Device<FarmApp> phone = world.pick(devices.all());
    if (!phone.isAway(world.day()) && world.chance(Rates.Farm.BRIEF_SIGNAL_PROBABILITY)) {
      devices.connect(List.of(phone), host.ifUp());
      devices.pass(Duration.ofMillis(world.between(0, 200)));
      work.act(phone);
      withInterruptedSync.add(phone);
      devices.disconnectAll();
    }
    devices.passSeconds(1);
    devices.all().forEach(status::checkStatusBar);
  }

  private void syncWithHost(Device<FarmApp> device) {
    if (world.chance(Rates.Farm.BACKGROUND_START_PROBABILITY)) {
      staff.runInBackground(device, () -> exchangeWithHost(device));
      devices.withoutCrash(() -> devices.passSeconds(1));
    } else {
      exchangeWithHost(device);
    }
    check(List.of(device));
    devices.disconnectAll();
    devices.setOnline(device, false);
  }

  private void exchangeWithHost(Device<FarmApp> device) {
    devices.connect(List.of(device), host.ifUp());
    if (!working(List.of(device)).isEmpty() && world.chance(Rates.Farm.SYNC_CALL_PROBABILITY)) {
      status.completeSync(device, "with the host").ifPresent(result -> compare(device, result));
    }
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
  }

  /** Checks the status at the moment at which a complete sync has returned. */
  void compare(Device<FarmApp> device, SyncResult result) {
    device.app.showStatusBar();
    SyncState state = device.syncState();
    String detail = result + ", and then " + state;
    if (!result.isDelivered() || !state.isSaved()) {
      findings.add(Symptom.NOT_SAVED, device, detail);
    }
    if (result.waiting().isEmpty() && !(result.isCurrent() && state.isCurrent())) {
      findings.add(Symptom.NOT_COMPLETE, device, "not current: " + detail);
    }
  }

  private void meet(List<Device<FarmApp>> group) {
    devices.connect(group, host.ifUp());
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
    check(group);
    working(group).forEach(this::checkQueries);
  }

  private void check(List<Device<FarmApp>> group) {
    // Every connection includes the host, so the host has all saved work.
    checkAfterSync(group, List.of(host.copy), true);
    working(group).forEach(withInterruptedSync::remove);
    working(group).forEach(this::checkUpdateHint);
  }

  /**
   * A device must offer the version of each write that the device has, and may offer only a later
   * version that somebody has installed.
   */
  private void checkUpdateHint(Device<FarmApp> device) {
    int known =
        work.versions.entrySet().stream()
            .filter(write -> device.copy.mustShow(write.getKey()))
            .mapToInt(Map.Entry::getValue)
            .max()
            .orElse(1);
    int offered = device.app.offeredVersion;
    int own = device.app.version;
    if (Math.max(own, offered) < known
        || (offered != 0 && (offered <= own || offered > staff.office().app.version))) {
      String detail = "version " + own + " offers " + offered + ", and has writes of " + known;
      findings.add(Symptom.STALE_STATUS, device, detail);
    }
  }

  private void checkQueries(Device<FarmApp> device) {
    FarmApp app = device.app;
    long active =
        work.animals.stream()
            .flatMap(id -> app.animals.find(id).stream())
            .filter(animal -> animal.status() == Status.ACTIVE)
            .count();
    long found = app.animals.count(Filter.eq("status", Status.ACTIVE));
    requireEqual(device, "active animals", found, active);
    requireEqual(device, "schema violations", app.animals.countViolations(), 0L);
    Instant since = device.simulated.now().minus(REPORT_PERIOD);
    requireEqual(device, "report", app.report(since), work.expectedReport(app, since));
  }

  private void requireEqual(Device<FarmApp> device, String query, Object shown, Object expected) {
    if (!shown.equals(expected)) {
      findings.add(
          Symptom.WRONG_QUERY_RESULT, device + " " + query, shown + " instead of " + expected);
    }
  }

  @Override
  int daysPerDiagnosis() {
    return DAYS_PER_DIAGNOSIS;
  }

  /** A short connection can deliver the write of a new device before the device's entry. */
  @Override
  boolean explains(Device<FarmApp> device, Diagnosis.Write write) {
    return withInterruptedSync.contains(device)
        && write.reason().equals("refused_here")
        && write.remedy().contains("a change of the members that has not arrived");
  }

  @Override
  void replace(Device<FarmApp> device, boolean isLost) {
    staff.replace(device, isLost);
  }

  @Override
  void finish() {
    host.simulated.start();
    meet(devices.all());
  }

  @Override
  public Map<String, String> facts(FarmApp app, String id) {
    return FarmFacts.read(app, id);
  }

  @Override
  public long countDocuments(FarmApp app) {
    return app.animals.count(Filter.all())
        + app.sites.count(Filter.all())
        + app.stock.documents().countDocuments()
        + app.movements.documents().countDocuments();
  }

  @Override
  public long counter(FarmApp app, String name) {
    return app.stock.findById(name).map(Item::count).orElse(0L);
  }
}
