package dev.pleach.docdb.internal.aggregate;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.internal.limit.Reservation;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The collections that one run of a pipeline reads. Not thread-safe.
 *
 * @param input the collection whose documents enter the pipeline
 * @param byName returns a collection of the database
 * @param joins caches the joined collections, so that a nested pipeline does not read a collection
 *     again for each outer document
 * @param memory the reservation of the whole run, which owns the joined collections
 */
public record Sources(
    Collection input,
    Function<String, Collection> byName,
    Map<List<String>, JoinedCollection> joins,
    Reservation memory) {
  Sources withInput(String collection) {
    return new Sources(byName.apply(collection), byName, joins, memory);
  }

  JoinedCollection join(String collection, FieldPath path, QueryOrder equality) {
    return joins.computeIfAbsent(
        List.of(collection, path.toString()),
        _ -> memory.run(() -> new JoinedCollection(byName.apply(collection), path, equality)));
  }
}
