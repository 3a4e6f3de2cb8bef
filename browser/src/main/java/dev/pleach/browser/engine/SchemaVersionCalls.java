package dev.pleach.browser.engine;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.replica.Subscription;
import java.util.List;
import java.util.Map;

/** Handles the calls that read and observe the newest schema version of a collection. */
final class SchemaVersionCalls {
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;

  SchemaVersionCalls(DatabaseCalls databases, ObservationRegistry observations) {
    this.databases = databases;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "newestSchemaVersion",
        in -> Value.of(databases.collection(in).newestSchemaVersion()),
        "observeSchemaVersions",
        this::observe);
  }

  /**
   * Observes the newest version and the version of this device's schema. All tabs share that
   * schema, so {@link Collection#watchNewerSchema} would not notify an outdated tab of the version
   * that another tab sets.
   */
  private Value observe(Arguments in) {
    String name = ObservationRegistry.name(in);
    Collection collection = databases.collection(in);
    ScopeId scope = databases.database(in).scope(collection.name()).scopeId();
    Observation<Value> observation =
        new Observation<>(observations, name, () -> readVersions(collection), (_, now) -> now);
    Subscription commits = databases.listen(scope, _ -> observation.changed());
    observations.begin(name, commits::close);
    observation.sendNow();
    return CallHandler.noResult();
  }

  private static Value readVersions(Collection collection) {
    Value newest = Value.of(collection.newestSchemaVersion());
    Value local = collection.schema().fields().getOrDefault("version", Value.of(0));
    return Value.of(List.of(newest, local));
  }
}
