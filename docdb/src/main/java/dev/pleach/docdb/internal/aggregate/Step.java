package dev.pleach.docdb.internal.aggregate;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** What a {@link Stage} does. Immutable. */
public interface Step {
  /**
   * Returns what becomes of documents.
   *
   * @param collections returns the collections of the database by their names
   */
  Stream<Document> run(Stream<Document> documents, Function<String, Collection> collections);

  /** What the order of the documents that come in is to a step. */
  enum Order {
    /** It treats each document by itself, and so passes the order on. */
    PASSED,
    /** It gives the same whatever the order is. */
    IGNORED,
    NEEDED
  }

  default Order order() {
    return Order.NEEDED;
  }

  record Match(Filter filter) implements Step {
    @Override
    public Stream<Document> run(Stream<Document> documents, Function<String, Collection> any) {
      return documents.filter(filter::matches);
    }

    @Override
    public Order order() {
      return Order.PASSED;
    }
  }

  /** Sorts; documents that nothing tells apart stay as they come. Only so many are wanted. */
  record Sorting(Sort sort, long wanted) implements Step {
    @Override
    public Stream<Document> run(Stream<Document> documents, Function<String, Collection> any) {
      List<Document> first = new ArrayList<>();
      documents.forEachOrdered(
          document -> {
            first.add(document);
            if (first.size() / 2 > wanted) {
              cut(first);
            }
          });
      cut(first);
      return first.stream();
    }

    private void cut(List<Document> documents) {
      documents.sort(ApiBridge.order(sort).comparator());
      documents.subList((int) Math.min(wanted, documents.size()), documents.size()).clear();
    }
  }

  record Skip(long count) implements Step {
    @Override
    public Stream<Document> run(Stream<Document> documents, Function<String, Collection> any) {
      return documents.skip(count);
    }
  }

  record Limit(long count) implements Step {
    @Override
    public Stream<Document> run(Stream<Document> documents, Function<String, Collection> any) {
      return documents.limit(count);
    }
  }

  record Count(String field) implements Step {
    @Override
    public Stream<Document> run(Stream<Document> documents, Function<String, Collection> any) {
      long count = documents.count();
      return count == 0 ? Stream.empty() : Stream.of(Document.of(field, count));
    }

    @Override
    public Order order() {
      return Order.IGNORED;
    }
  }
}
