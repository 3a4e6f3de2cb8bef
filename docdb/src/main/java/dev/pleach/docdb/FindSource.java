package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Where a query finds its documents: in the store, and in what a transaction has written over it.
 *
 * @param uncommitted empty outside transactions
 */
record FindSource(CollectionScope scope, Optional<Uncommitted> uncommitted) {
  Optional<Document> get(Value id) {
    return uncommitted.isEmpty() ? scope.get(id) : uncommitted.orElseThrow().get(id);
  }

  /** As {@link #get}, for the application: a transaction relies on the answer. */
  Optional<Document> read(Value id) {
    Optional<Document> found = get(id);
    uncommitted.ifPresent(own -> own.seen(id, found));
    return found;
  }

  /** Returns documents that were found, for the application. */
  Stream<Document> read(Stream<Document> found) {
    return uncommitted
        .map(own -> found.peek(one -> own.seen(one.id().orElseThrow(), Optional.of(one))))
        .orElse(found);
  }

  /**
   * Runs a query so that it sees no transaction in part; one within a transaction has its own care.
   */
  <T> T whole(Supplier<T> query) {
    return uncommitted.isEmpty() ? scope.engine().transactions().whole(query) : query.get();
  }

  /** Returns what matches in the order of a sort: all, or at least so many as are wanted. */
  Stream<Document> find(Filter filter, Sort sort, long wanted) {
    if (uncommitted.isEmpty()) {
      return Query.in(scope, filter, sort, wanted).run();
    }
    return uncommitted
        .orElseThrow()
        .find(
            filter,
            sort,
            more -> {
              long most = Find.saturatedAdd(wanted, more);
              Stream<Document> found = Query.in(scope, filter, sort, most).run();
              return most > Integer.MAX_VALUE ? found : found.limit(most);
            });
  }
}
