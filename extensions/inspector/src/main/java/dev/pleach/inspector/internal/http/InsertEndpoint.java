package dev.pleach.inspector.internal.http;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InsertManyResult;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Implements {@code doc/insert}. The results of each commit are kept as compact JSON text. */
final class InsertEndpoint {
  private final List<String> commits = new ArrayList<>();
  private final List<String> ids = new ArrayList<>();

  private InsertEndpoint() {}

  static void insert(
      Collection collection, Iterable<Document> documents, AdminServer.ResponseWriter out)
      throws IOException {
    InsertEndpoint results = new InsertEndpoint();
    out.memory()
        .insert(
            collection,
            documents,
            result -> {
              out.markWritten();
              results.add(result);
            });
    out.sendLine(results::write);
  }

  private void add(InsertManyResult result) {
    append(commits, result.commits().stream().map(commit -> "\"" + commit + "\""));
    append(ids, result.insertedIds().stream().map(id -> DatabaseApi.json(id).toString()));
  }

  private static void append(List<String> parts, Stream<String> elements) {
    parts.add(elements.collect(Collectors.joining(",", parts.isEmpty() ? "" : ",", "")));
  }

  private void write(Writer line) throws IOException {
    line.write('{');
    writeArray(line, "commits", commits);
    line.write(',');
    writeArray(line, "insertedIds", ids);
    line.write('}');
  }

  private static void writeArray(Writer line, String name, List<String> parts) throws IOException {
    line.write("\"" + name + "\":[");
    for (String part : parts) {
      line.write(part);
    }
    line.write(']');
  }
}
