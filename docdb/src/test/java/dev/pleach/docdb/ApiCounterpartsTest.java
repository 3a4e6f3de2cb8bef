package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.update.UpdateParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the API comparison in {@code calls.txt} is complete. Every MongoDB operator, and every
 * method of the MongoDB driver and of AvionDB, has either a counterpart in Pleach or a reason why
 * there is none. Every Pleach operator and method is either mapped to one of theirs or marked as
 * specific to Pleach. A new operator, or a new method of a collection, a database or a query,
 * therefore needs a line in {@code calls.txt}.
 */
class ApiCounterpartsTest {
  private static final Set<Class<?>> COMPARED_TYPES =
      Set.of(Collection.class, Database.class, Find.class);

  /**
   * One line of {@code calls.txt}: the MongoDB or AvionDB call or "-", the Pleach call or "-", and
   * a note.
   */
  private record Row(String theirs, String ours, String note) {
    static Row parse(String line) {
      List<String> parts = Arrays.stream(line.split("\\|")).map(String::strip).toList();
      return new Row(parts.get(0), parts.get(1), parts.size() > 2 ? parts.get(2) : "");
    }
  }

  private static final List<Row> ROWS = readRows();

  private static List<Row> readRows() {
    try (BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(ApiCounterpartsTest.class.getResourceAsStream("calls.txt")),
                StandardCharsets.UTF_8))) {
      return reader.lines().filter(line -> !line.startsWith("#")).map(Row::parse).toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static Stream<String> methodNames(Class<?> type) {
    return Arrays.stream(type.getMethods())
        .filter(method -> method.getDeclaringClass() != Object.class)
        .map(Method::getName)
        .map(name -> type.getSimpleName() + "." + name);
  }

  private static Stream<String> operators() {
    Stream<String> filters =
        Stream.of(FilterParser.TOP_LEVEL_OPERATORS, FilterParser.FIELD_OPERATORS)
            .flatMap(names -> Arrays.stream(names.split(" ")));
    return Stream.concat(
        filters.map(name -> "filter " + name),
        Arrays.stream(UpdateParser.operatorNames().split(" ")).map(name -> "update " + name));
  }

  @Test
  void mongoDbAndAvionDbCalls_haveACounterpartOrAReason() {
    Set<String> pleachCalls =
        Stream.of(Collection.class, Database.class, Find.class, Pleach.class)
            .flatMap(ApiCounterpartsTest::methodNames)
            .collect(Collectors.toSet());
    operators().forEach(pleachCalls::add);
    assertThat(ROWS).hasSizeGreaterThan(100);
    assertThat(ROWS)
        .allSatisfy(
            row -> {
              if (row.ours().equals("-")) {
                assertThat(row.note())
                    .as("the reason why there is no %s", row.theirs())
                    .isNotEmpty();
              } else {
                assertThat(pleachCalls)
                    .as("the counterpart of %s", row.theirs())
                    .contains(row.ours());
              }
            });
    assertThat(ROWS.stream().map(Row::theirs).filter(call -> !call.equals("-")))
        .doesNotHaveDuplicates();
  }

  /** An {@code Async} method is covered by the line of the corresponding blocking method. */
  @Test
  void pleachCalls_areAllListedInTheComparison() {
    Set<String> listed = ROWS.stream().map(Row::ours).collect(Collectors.toSet());
    Set<String> ours =
        COMPARED_TYPES.stream()
            .flatMap(ApiCounterpartsTest::methodNames)
            .map(name -> name.replaceFirst("Async$", ""))
            .collect(Collectors.toCollection(TreeSet::new));
    operators().forEach(ours::add);
    assertThat(ours).as("calls without a line in calls.txt").isSubsetOf(listed);
  }
}
