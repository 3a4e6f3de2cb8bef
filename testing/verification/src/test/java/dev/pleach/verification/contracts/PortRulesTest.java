package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.testkit.tck.BroadcasterTck;
import dev.pleach.testkit.tck.ContentStoreTck;
import dev.pleach.testkit.tck.DiscoveryTck;
import dev.pleach.testkit.tck.KeyStoreTck;
import dev.pleach.testkit.tck.NameSystemTck;
import dev.pleach.testkit.tck.SchedulerTck;
import dev.pleach.testkit.tck.StoreTck;
import dev.pleach.testkit.tck.TransportSecurityTck;
import dev.pleach.testkit.tck.TransportTck;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Tests that the port rules in docs/spec/ports.md match the rules that the contract suites test.
 */
class PortRulesTest {
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| ([A-Z]\\d+) \\| \\w+ \\| ([^|]*) \\|([^|]*)\\|$");

  private static final Pattern NAME = Pattern.compile("([A-Z]\\d+): (.*)");

  private static Stream<Method> tests() {
    return Stream.of(
            StoreTck.class,
            StoreTck.class.getSuperclass(),
            TransportTck.class,
            TransportSecurityTck.class,
            DiscoveryTck.class,
            BroadcasterTck.class,
            KeyStoreTck.class,
            ContentStoreTck.class,
            NameSystemTck.class,
            SchedulerTck.class)
        .flatMap(suite -> Arrays.stream(suite.getDeclaredMethods()))
        .filter(method -> method.isAnnotationPresent(Test.class));
  }

  private static Stream<Matcher> rows() throws IOException {
    String page = Files.readString(Repository.root().resolve("docs/spec/ports.md"));
    return ROW.matcher(page.replace("`", "")).results().map(row -> ROW.matcher(row.group()));
  }

  @Test
  void everyTest_hasASentenceOfItsRuleAsDisplayName() throws IOException {
    Map<String, String> texts =
        rows()
            .filter(Matcher::matches)
            .collect(
                Collectors.toMap(
                    row -> row.group(1), row -> row.group(2), (a, b) -> a, TreeMap::new));
    for (Method test : tests().toList()) {
      DisplayName name = test.getAnnotation(DisplayName.class);
      assertThat(name).as("display name of " + test.getName()).isNotNull();
      Matcher parts = NAME.matcher(name.value());
      assertThat(parts.matches()).as(name.value()).isTrue();
      assertThat(test.getName()).contains("_" + parts.group(1).toLowerCase(Locale.ROOT) + "_");
      assertThat(texts.getOrDefault(parts.group(1), "")).contains(parts.group(2));
    }
  }

  @Test
  void everyRule_hasATestOrIsMarkedUntested() throws IOException {
    TreeSet<String> tested = new TreeSet<>();
    tests().forEach(test -> tested.add(test.getName().split("_")[1].toUpperCase(Locale.ROOT)));
    // Every test of the discovery suite checks this rule.
    tested.add("D2");
    List<String> untested =
        rows()
            .filter(Matcher::matches)
            .filter(row -> !row.group(3).contains("*Untested in the suite;*"))
            .map(row -> row.group(1))
            .filter(rule -> !tested.contains(rule))
            .toList();
    assertThat(untested).isEmpty();
  }
}
