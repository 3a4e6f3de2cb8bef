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
public interface StageExecutor {
  /**
   * Applies the stage to the documents, and returns the output of the stage.
   *
   * @param collections returns a collection of the database by its name
   */
  Stream<Document> run(Stream<Document> documents, Function<String, Collection> collections);

  /** Describes how a stage depends on the order of its input documents. */
  enum OrderDependence {
    /** The stage processes each document independently, so the output preserves the input order. */
    PRESERVED,
    /** The output of the stage is the same for every input order. */
    IGNORED,
    REQUIRED
  }

  default OrderDependence orderDependence() {
    return OrderDependence.REQUIRED;
  }

  record Match(Filter filter) implements StageExecutor {
    @Override
    public Stream<Document> run(
        Stream<Document> documents, Function<String, Collection> collections) {
      return documents.filter(filter::matches);
    }

    @Override
    public OrderDependence orderDependence() {
      return OrderDependence.PRESERVED;
    }
  }

  /**
   * Sorts the documents and returns at most {@code limit} of them. The sort is stable: documents
   * that compare as equal stay in their input order.
   */
  record Sorting(Sort sort, long limit) implements StageExecutor {
    @Override
    public Stream<Document> run(
        Stream<Document> documents, Function<String, Collection> collections) {
      List<Document> buffer = new ArrayList<>();
      documents.forEachOrdered(
          document -> {
            buffer.add(document);
            if (buffer.size() / 2 > limit) {
              sortAndTruncate(buffer);
            }
          });
      sortAndTruncate(buffer);
      return buffer.stream();
    }

    private void sortAndTruncate(List<Document> documents) {
      documents.sort(ApiBridge.order(sort).comparator());
      documents.subList((int) Math.min(limit, documents.size()), documents.size()).clear();
    }
  }

  record Skip(long count) implements StageExecutor {
    @Override
    public Stream<Document> run(
        Stream<Document> documents, Function<String, Collection> collections) {
      return documents.skip(count);
    }
  }

  record Limit(long count) implements StageExecutor {
    @Override
    public Stream<Document> run(
        Stream<Document> documents, Function<String, Collection> collections) {
      return documents.limit(count);
    }
  }

  record Count(String field) implements StageExecutor {
    @Override
    public Stream<Document> run(
        Stream<Document> documents, Function<String, Collection> collections) {
      long count = documents.count();
      return count == 0 ? Stream.empty() : Stream.of(Document.of(field, count));
    }

    @Override
    public OrderDependence orderDependence() {
      return OrderDependence.IGNORED;
    }
  }
}
