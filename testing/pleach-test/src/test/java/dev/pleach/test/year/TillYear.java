package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.test.year.TillApp.Line;
import dev.pleach.test.year.TillApp.Product;
import dev.pleach.test.year.TillApp.Receipt;
import dev.pleach.test.year.TillApp.Takings;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Three tills trade in one network on six days a week, and print a report each evening. In the
 * fifth month, the tills get version 2 on different days.
 */
class TillYear extends Year<TillApp> {
  private static final int PRODUCTS = 20;
  private static final int SECONDS_TO_SYNC = 10;
  private static final String PRODUCT_PREFIX = "product";

  private record Booking(Operation operation, BigDecimal total) {}

  private final Map<String, Integer> upgradeDays = new HashMap<>();
  private final Map<LocalDate, List<Booking>> bookings = new HashMap<>();

  TillYear(World world) {
    super(world);
  }

  @Override
  void setUp() {
    for (String name : List.of("a", "b", "c")) {
      upgradeDays.put(name, world.plan.days() * 5 / 12 + world.between(0, 13));
      install(name);
    }
    Device<TillApp> first = devices.all().get(0);
    for (int i = 0; i < PRODUCTS; i++) {
      Product product = new Product(PRODUCT_PREFIX + i, new BigDecimal("2.50"), 1000);
      Operation operation =
          new Operation("add a product")
              .keep(product.id())
              .set(product.id(), "price", product.price())
              .increment(product.id(), product.count());
      write(first, operation, () -> first.app.addProduct(product));
    }
    finish();
  }

  private void install(String name) {
    devices.isReady(
        devices.install(
            name,
            Rates.TILL,
            options -> {},
            pleach -> new TillApp(pleach, world.day() >= upgradeDays.get(name) ? 2 : 1)));
  }

  @Override
  void spendDay() {
    for (Device<TillApp> till : devices.all()) {
      if (world.day() == upgradeDays.get(till.user)) {
        findings.countEvent("upgrades", till);
        devices.run(till, "close", till.simulated::stop);
        devices.startCrashed();
      }
    }
    if (world.day() % 7 != 6) {
      trade(10);
      close(trade(17));
    }
  }

  /** Trades for half a day, and returns the tills that are connected. */
  private List<Device<TillApp>> trade(int hour) {
    devices.idleUntil(hour);
    List<Device<TillApp>> group =
        devices.all().stream()
            .filter(till -> !till.isAway(world.day()))
            .filter(till -> world.chance(Rates.Tills.ONLINE_PROBABILITY))
            .toList();
    devices.connect(group, Optional.empty());
    devices.passSeconds(3);
    for (int i = 0; i < Rates.Tills.SALES_PER_TILL_AND_HALF_DAY; i++) {
      for (Device<TillApp> till : devices.all()) {
        sell(till);
        // A short pause makes the next sale concurrent.
        devices.pass(Duration.ofMillis(world.between(0, world.chance(0.3) ? 30 : 2000)));
      }
    }
    Device<TillApp> manager = world.pick(devices.all());
    if (world.chance(Rates.Tills.DELIVERY_PROBABILITY)) {
      pickProduct(manager)
          .ifPresent(seen -> book(manager, List.of(new Line(seen.id(), -100, BigDecimal.ZERO))));
    }
    if (world.chance(Rates.Tills.PRICE_CHANGE_PROBABILITY)) {
      pickProduct(manager).ifPresent(seen -> changePrice(manager, seen));
    }
    devices.passSeconds(2);
    devices.all().forEach(status::checkStatusBar);
    return group;
  }

  /** Picks a product that a till shows. A few products are much more popular than the others. */
  private Optional<Product> pickProduct(Device<TillApp> till) {
    String id = PRODUCT_PREFIX + (int) (PRODUCTS * Math.pow(world.fraction(), 2));
    return devices.isReady(till) ? till.app.product(id) : Optional.empty();
  }

  private void sell(Device<TillApp> till) {
    List<Line> lines =
        Stream.concat(pickProduct(till).stream(), pickProduct(till).stream())
            .map(product -> new Line(product.id(), world.between(1, 3), product.price()))
            .toList();
    if (!lines.isEmpty()) {
      book(till, lines);
    }
  }

  private void book(Device<TillApp> till, List<Line> lines) {
    BigDecimal total =
        lines.stream()
            .map(line -> line.price().multiply(BigDecimal.valueOf(line.quantity())))
            .reduce(BigDecimal.ZERO, BigDecimal::add);
    String id = "receipt" + world.nextSerial();
    String payment = till.app.version == 2 && world.chance(0.7) ? "card" : "cash";
    Receipt receipt = new Receipt(id, till.user, till.simulated.now(), lines, total, payment);
    Operation operation = new Operation("book " + id).keep(id).set(id, "content", receipt);
    lines.forEach(line -> operation.increment(line.product(), -line.quantity()));
    bookings
        .computeIfAbsent(today(till), day -> new ArrayList<>())
        .add(new Booking(operation, total));
    write(till, operation, () -> till.app.book(receipt));
  }

  private static LocalDate today(Device<TillApp> till) {
    return LocalDate.ofInstant(till.simulated.now(), ZoneOffset.UTC);
  }

  private void changePrice(Device<TillApp> till, Product seen) {
    BigDecimal price = BigDecimal.valueOf(300 + world.nextSerial(), 2);
    Operation operation =
        new Operation("change a price").replace(seen.id(), "price", seen.price(), price);
    write(till, operation, () -> till.app.setPrice(seen, price));
  }

  private void close(List<Device<TillApp>> connected) {
    devices.withoutCrash(() -> devices.passSeconds(SECONDS_TO_SYNC));
    List<Device<TillApp>> group = working(connected);
    if (group.size() < 2) {
      return;
    }
    checkAfterSync(group, List.of(), group.containsAll(devices.all()));
    Device<TillApp> till = world.pick(group);
    checkTakings(till);
    boolean isOutdated =
        till.app.version == 1 && group.stream().anyMatch(other -> other.app.version == 2);
    if (isOutdated ? !till.app.asksForUpdate : till.app.version == 2 && till.app.asksForUpdate) {
      findings.add(Symptom.STALE_STATUS, till, "the update hint of version " + till.app.version);
    }
    if (world.day() % 7 == 0 && !devices.isAnyDiskFull()) {
      status.sync(till, "with " + group.size() + " tills");
    }
  }

  private void checkTakings(Device<TillApp> till) {
    List<BigDecimal> totals =
        bookings.getOrDefault(today(till), List.of()).stream()
            .filter(booking -> data.shows(till, booking.operation()))
            .map(Booking::total)
            .toList();
    BigDecimal revenue = totals.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
    Takings shown = till.app.takings(today(till));
    if (shown.receipts() != totals.size() || shown.revenue().compareTo(revenue) != 0) {
      findings.add(Symptom.WRONG_QUERY_RESULT, till, shown + " instead of " + revenue);
    }
  }

  @Override
  void replace(Device<TillApp> till, boolean isLost) {
    if (!devices.areAllAvailable() || !devices.all().stream().allMatch(one -> one.hasSynced)) {
      return;
    }
    findings.countEvent(isLost ? "lost devices" : "replaced devices", till);
    if (!isLost) {
      devices.connect(devices.all(), Optional.empty());
      status.sync(till, "before a replacement");
      devices.passSeconds(1);
      status.checkStatusBar(till);
    }
    discard(till);
    install(till.user);
  }

  @Override
  void finish() {
    devices.connect(devices.all(), Optional.empty());
    close(devices.all());
  }

  @Override
  public Map<String, String> facts(TillApp app, String id) {
    Optional<Map<String, String>> facts =
        id.startsWith(PRODUCT_PREFIX)
            ? app.product(id).map(one -> Map.of(EXISTS, ONCE, "price", one.price().toString()))
            : app.receipt(id).map(one -> Map.of(EXISTS, ONCE, "content", one.toString()));
    return facts.orElse(Map.of());
  }

  @Override
  public long countDocuments(TillApp app) {
    return app.count();
  }

  @Override
  public long counter(TillApp app, String name) {
    return app.product(name).map(Product::count).orElse(0L);
  }
}
