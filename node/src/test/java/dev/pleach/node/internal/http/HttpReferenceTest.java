package dev.pleach.node.internal.http;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.inspector.internal.http.AdminApi;
import dev.pleach.inspector.internal.http.ApiDescription;
import dev.pleach.inspector.internal.http.ApiEntry;
import dev.pleach.inspector.internal.http.ApiEntry.Field;
import dev.pleach.node.docs.HttpPage;
import dev.pleach.node.docs.OpenApi;
import dev.pleach.node.docs.ReferenceFile;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpReferenceTest {
  private static final Path SOURCES =
      ReferenceFile.ROOT.resolve(
          "extensions/inspector/src/main/java/dev/pleach/inspector/internal");
  private static final Path PROCESS_STATUS =
      ReferenceFile.ROOT.resolve(
          "node/src/main/java/dev/pleach/node/internal/runtime/ProcessStatus.java");
  private static final Path PARSER =
      ReferenceFile.ROOT.resolve("docdb/src/main/java/dev/pleach/docdb/CollectionRequest.java");

  /** Matches {@code in.path("name")} and {@code helper(in, "name")}, but no rejected field. */
  private static final Pattern FIELD_ACCESS =
      Pattern.compile("\\b(?:in|arguments)(?:\\.(?!reject)\\w+\\(|,\\s+)\"(\\w+)\"");

  private static final Pattern STRING_LITERAL = Pattern.compile("\"(\\w+)\"");
  private static final Set<String> FIELDS_READ_BY_CONSTANT =
      Set.of("databaseName", "attachment", "update", "replacement");
  private static final Set<String> FIELDS_WRITTEN_BY_LIBRARY =
      Set.of(
          "_id",
          "ageSeconds",
          "createdAt",
          "omitted",
          "subject",
          "versions",
          "writeCounts",
          "writes",
          "$attachment",
          "insert",
          "attributes",
          "chunk",
          "length",
          "type",
          "creatorOnly",
          "insertOnly");

  private final List<ApiEntry> entries = ApiDescription.INSTANCE.entries();

  @Test
  void descriptions_routeTableOfNode_haveTheSameRoutes(@TempDir Path folder) {
    NodeAdapters adapters =
        new NodeAdapters(NodeAdapters.AdapterSpec.parse("", "memory"), List.of(), List.of());
    try (NodeRuntime node = NodeRuntime.open(folder, adapters, List.of())) {
      assertThat(entries.stream().filter(ApiEntry::isRoute).map(ApiEntry::name))
          .as("the routes in " + ApiDescription.SOURCE)
          .containsExactlyInAnyOrderElementsOf(new AdminApi(node).routes());
    }
  }

  @Test
  void requestFields_allRoutes_areTheFieldsThatHandlersRead() throws IOException {
    Set<String> read = findInHandlers(FIELD_ACCESS);
    read.addAll(FIELDS_READ_BY_CONSTANT);

    assertThat(
            fieldNames(
                entry -> entry.name().endsWith("Request") ? entry.fields() : entry.request()))
        .as("the request fields in " + ApiDescription.SOURCE)
        .hasSameElementsAs(read);
  }

  @Test
  void responseFields_allRoutes_occurInHandlers() throws IOException {
    Set<String> literals = findInHandlers(STRING_LITERAL);
    literals.addAll(FIELDS_WRITTEN_BY_LIBRARY);
    literals.addAll(FIELDS_READ_BY_CONSTANT);

    assertThat(fieldNames(entry -> entry.isRoute() ? entry.response() : entry.fields()))
        .as("the response fields in " + ApiDescription.SOURCE)
        .isSubsetOf(literals);
  }

  @Test
  void page_currentDescriptions_isUpToDate() throws IOException {
    new ReferenceFile("http-api.md").assertOrUpdateAfterIntroduction(HttpPage.render(entries));
  }

  @Test
  void openApi_currentDescriptions_isUpToDate() throws IOException {
    new ReferenceFile("openapi.json").assertOrUpdate(new OpenApi(ApiDescription.INSTANCE).render());
  }

  private Set<String> fieldNames(Function<ApiEntry, List<Field>> fields) {
    return entries.stream()
        .map(fields)
        .flatMap(List::stream)
        .filter(Field::hasName)
        .map(Field::name)
        .collect(toSet());
  }

  private static Set<String> findInHandlers(Pattern pattern) throws IOException {
    Set<String> names = new HashSet<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file :
          Stream.concat(
                  files.filter(HttpReferenceTest::isHandlerSource),
                  Stream.of(PARSER, PROCESS_STATUS))
              .toList()) {
        pattern
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> names.add(match.group(1)));
      }
    }
    return names;
  }

  private static boolean isHandlerSource(Path file) {
    return file.toString().matches(".*(Api|Endpoint|DocumentTable)\\.java");
  }
}
