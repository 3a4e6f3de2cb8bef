package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Aggregation;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.UpdateOptions;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@code http-parity.txt} gives each method of collections and queries a route or a
 * reason.
 */
class HttpParityTest {
  @Test
  void javaMethods_haveARouteOrAReason() throws IOException {
    List<String> listed = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("src/test/resources/http-parity.txt"))) {
      if (!line.startsWith("#")) {
        String[] columns = line.split(" \\| ", 2);
        listed.addAll(List.of(columns[0].split(" ")));
        if (!columns[1].startsWith("none: ")) {
          assertRouteHasFields(List.of(columns[1].split(" ")));
        }
      }
    }

    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(
                    Collection.class,
                    Find.class,
                    Aggregation.class,
                    UpdateOptions.class,
                    BulkWriteOptions.class)
                .flatMap(HttpParityTest::methods)
                .distinct()
                .toList());
  }

  private static void assertRouteHasFields(List<String> words) {
    ApiDescription description = ApiDescription.INSTANCE;
    assertThat(description.entries())
        .filteredOn(entry -> entry.name().equals(words.get(0)))
        .singleElement()
        .satisfies(
            route ->
                assertThat(words.subList(1, words.size()))
                    .isSubsetOf(
                        description.flatten(route.request()).stream()
                            .map(ApiEntry.Field::name)
                            .toList()));
  }

  private static Stream<String> methods(Class<?> type) {
    String prefix = type == Collection.class ? "" : type.getSimpleName() + ".";
    return Stream.of(type.getDeclaredMethods())
        .filter(
            method ->
                Modifier.isPublic(method.getModifiers())
                    && !Modifier.isStatic(method.getModifiers()))
        .filter(method -> !method.getName().matches("equals|hashCode|toString"))
        .map(method -> prefix + method.getName().replaceFirst("Async$", ""));
  }
}
