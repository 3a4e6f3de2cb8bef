package dev.pleach.docdb.internal.expression;

import dev.pleach.docdb.internal.value.ZoneIds;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.zone.ZoneRules;
import java.util.Optional;

/** Looks up time zones in the Java runtime. The browser build replaces this class. */
final class ZoneDatabase {
  private ZoneDatabase() {}

  static Optional<Zone> find(String name) {
    try {
      ZoneRules rules = ZoneIds.of(name).getRules();
      return Optional.of(millis -> rules.getOffset(Instant.ofEpochMilli(millis)).getTotalSeconds());
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }
}
