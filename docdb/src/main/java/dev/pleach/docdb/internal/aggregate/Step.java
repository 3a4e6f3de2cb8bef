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

/** Executes one {@link Stage} of an aggregation on a stream of documents. Immutable. */
public interface Step {
  /**
   * Applies the stage to the documents, and returns the output of the stage.
   *
   * @param collections returns a collection of the database by its name
   */
  Stream<Document> run(Stream<Document> documents, Function<String, Collection> collections);

  /** Describes how a stage depends on the order of its input documents. */
  enum Order {
    /** The stage processes each document independently, so the output preserves the input order. */
    PASSED,
    /** The output of the stage is the same for every input order. */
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

  /**
   * Sorts the documents and returns at most {@code limit} of them. The sort is stable: documents
   * that compare as equal stay in their input order.
   */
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
