package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one warning for each class and filter path that the class does not store. Thread-safe. */
public final class FilterFieldWarnings {
  /** Limits the log and the memory if the paths come from the requests of a service. */
  public static final int PATHS_PER_CLASS_MAX = 100;

  private static final Logger LOG = LoggerFactory.getLogger(FilterFieldWarnings.class);

  /** The record is static, because each request or transaction may create a typed collection. */
  private static final Map<Class<?>, Set<String>> LOGGED =
      Collections.synchronizedMap(new WeakHashMap<>());

  private FilterFieldWarnings() {}

  /** Checks the paths of a valid filter in MongoDB syntax. */
  public static void check(Value filter, Class<?> type, Predicate<String> isStored) {
    for (Map.Entry<String, Value> clause : ((Value.MapValue) filter).entries().entrySet()) {
      String key = clause.getKey();
      if (key.equals("$and") || key.equals("$or") || key.equals("$nor")) {
        ((Value.ListValue) clause.getValue()).values().forEach(one -> check(one, type, isStored));
      } else if (!key.startsWith("$") && !isStored.test(key)) {
        warnOnce(type, key);
      }
    }
  }

  private static void warnOnce(Class<?> type, String path) {
    String quoted = JsonText.abbreviated(Value.of(path));
    Set<String> logged = LOGGED.computeIfAbsent(type, unused -> new HashSet<>());
    synchronized (logged) {
      if (logged.size() >= PATHS_PER_CLASS_MAX || !logged.add(quoted)) {
        return;
      }
    }
    LOG.warn(
        "a filter uses the field {}, which {} does not store; {}",
        quoted,
        type.getName(),
        path.equals("id")
            ? "the id is stored as \"_id\""
            : "use the stored name of a field, or query other fields through documents()");
  }
}
