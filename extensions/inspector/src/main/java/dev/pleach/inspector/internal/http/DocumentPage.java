package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.QueryPlan;
import dev.pleach.docdb.Sort;
import dev.pleach.inspector.internal.text.Failures;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs the query of the collection view, and returns one page of its results. Not thread-safe. */
final class DocumentPage {
  private static final int DOCUMENTS_MAX = 100;

  private final Collection collection;
  private final Optional<Filter> filter;
  private final Optional<Sort> sort;
  private final String text;
  private final long skip;

  /**
   * Parses a request of {@code page/documents}.
   *
   * @throws Failures.BadInputException if the filter or the sort order is invalid
   */
  DocumentPage(Collection collection, JsonNode request) {
    this.collection = collection;
    filter = parse(request, "filter", json -> Filter.parse(Document.parse(json)));
    sort = parse(request, "sort", Sort::parse);
    text = request.path("sought").asText().toLowerCase(Locale.ROOT);
    skip = Math.max(0, request.path("skip").asLong());
  }

  private static <T> Optional<T> parse(JsonNode request, String name, Function<String, T> parser) {
    JsonNode value = request.path(name);
    String json = value.isContainerNode() ? value.toString() : value.asText("");
    try {
      return Optional.of(json).filter(one -> !one.isBlank()).map(parser);
    } catch (IllegalArgumentException e) {
      throw new Failures.BadInputException("the " + name + " is invalid: " + e.getMessage());
    }
  }

  /**
   * Returns the table of the page. The result has a plan if the request has a filter or an order.
   */
  ObjectNode read() {
    Find all = collection.find(filter.orElse(Filter.all()));
    Find sorted = sort.map(all::sort).orElse(all);
    // The query itself can skip and limit only if no text search follows.
    Find query = text.isEmpty() ? sorted.skip(skip).limit(DOCUMENTS_MAX + 1) : sorted;
    DocumentTable table = new DocumentTable();
    boolean hasMore;
    try (Stream<Document> results = query.stream()) {
      Iterator<Document> found =
          (text.isEmpty() ? results : results.filter(this::containsText).skip(skip)).iterator();
      for (int i = 0; i < DOCUMENTS_MAX && found.hasNext(); i++) {
        Document document = found.next();
        table.add(document, PageApi.conflicts(collection, document.id().orElseThrow()).size());
      }
      hasMore = found.hasNext();
    }
    ObjectNode page = table.toJson().put("total", collection.countDocuments()).put("more", hasMore);
    if (filter.isPresent() || sort.isPresent()) {
      QueryPlan plan = query.explain();
      page.put("plan", plan.toString())
          .put("keysExamined", plan.keysExamined())
          .put("documentsExamined", plan.documentsExamined());
    }
    return page;
  }

  private boolean containsText(Document document) {
    String json = document.toJson().toLowerCase(Locale.ROOT);
    // The table shows the quotes and backslashes of a string without the escapes of JSON.
    return json.contains(text) || json.contains(text.replace("\\", "\\\\").replace("\"", "\\\""));
  }
}
