package dev.pleach.docdb.internal.expression;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * A unit of date arithmetic. Days and longer units follow the calendar of a time zone. All instants
 * are in milliseconds since 1970.
 */
public enum DateUnit {
  MILLISECOND(1, 0),
  SECOND(1_000, 0),
  MINUTE(60_000, 0),
  HOUR(3_600_000, 0),
  DAY(86_400_000, 0),
  WEEK(604_800_000, 0),
  MONTH(0, 1),
  QUARTER(0, 3),
  YEAR(0, 12);

  static final String NAMES = "one of year quarter month week day hour minute second millisecond";

  /** The day from which MongoDB counts the bins of {@code $dateTrunc}. */
  private static final LocalDate ORIGIN = LocalDate.of(2000, 1, 1);

  private final long millis;
  private final long months;
  private final String label = name().toLowerCase(Locale.ROOT);

  DateUnit(long millis, long months) {
    this.millis = millis;
    this.months = months;
  }

  static Optional<DateUnit> find(String name) {
    return Arrays.stream(values()).filter(unit -> unit.label.equals(name)).findFirst();
  }

  public static DateUnit parse(Operand name) {
    return find(name.text()).orElseThrow(() -> name.invalid(NAMES));
  }

  /** Returns the length of this unit in UTC, or 0 if the length varies. */
  public long millis() {
    return millis;
  }

  private boolean followsCalendar() {
    return compareTo(DAY) >= 0;
  }

  public long add(long instant, long amount, Zone zone) {
    return followsCalendar() && amount != 0
        ? zone.toMillis(add(zone.toLocal(instant), amount))
        : Math.addExact(instant, Math.multiplyExact(amount, millis));
  }

  private LocalDateTime add(LocalDateTime time, long amount) {
    return months > 0
        ? time.plusMonths(Math.multiplyExact(amount, months))
        : time.plusDays(Math.multiplyExact(amount, millis / DAY.millis));
  }

  /** Returns the number of boundaries of this unit between two instants. */
  long between(long start, long end, Zone zone, DayOfWeek startOfWeek) {
    return Math.subtractExact(index(end, zone, startOfWeek), index(start, zone, startOfWeek));
  }

  /** Returns the start of the bin of {@code binSize} units that contains an instant. */
  long truncate(long instant, long binSize, Zone zone, DayOfWeek startOfWeek) {
    long index = Math.floorDiv(index(instant, zone, startOfWeek), binSize) * binSize;
    LocalDateTime origin = origin(startOfWeek).atStartOfDay();
    return followsCalendar()
        ? zone.toMillis(add(origin, index))
        : add(zone.toMillis(origin), index, zone);
  }

  /** Returns the number of whole units from the origin to an instant. */
  private long index(long instant, Zone zone, DayOfWeek startOfWeek) {
    if (!followsCalendar()) {
      return Math.floorDiv(
          Math.subtractExact(instant, zone.toMillis(ORIGIN.atStartOfDay())), millis);
    }
    LocalDate day = zone.toLocal(instant).toLocalDate();
    return months > 0
        ? Math.floorDiv(12L * (day.getYear() - ORIGIN.getYear()) + day.getMonthValue() - 1, months)
        : Math.floorDiv(day.toEpochDay() - origin(startOfWeek).toEpochDay(), millis / DAY.millis);
  }

  private LocalDate origin(DayOfWeek startOfWeek) {
    return this == WEEK
        ? ORIGIN.plusDays(
            Math.floorMod(startOfWeek.getValue() - ORIGIN.getDayOfWeek().getValue(), 7))
        : ORIGIN;
  }
}
