package dev.pleach.verification.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the form of docs/reference/known-faults.md, and the references to and from that page. */
class KnownFaultsTest {
  /** The effects, from the worst to the mildest. */
  private static final List<String> EFFECTS =
      List.of(
          "destroys data", "wrong access", "hides data", "wrong value", "wrong status", "delay");

  private static final String MOVED_IDS_HEADING = "\n## Ids that other pages describe\n";
  private static final String KNOWN_FAILURES =
      "testing/pleach-test/src/test/resources/known-failures.txt";

  private static final Pattern ID = Pattern.compile("KF-[0-9]+");
  private static final Pattern FEATURE_ROW =
      Pattern.compile("(?m)^\\| \\[(.+?)]\\(#.+?\\) \\| (.+?) \\| .+ \\|$");
  private static final Pattern FAULT =
      Pattern.compile(
          """
          (?<id>KF-[0-9]+): .+

          - \\*\\*Conditions:\\*\\* .+
          - \\*\\*Effect:\\*\\* (?<effect>[^.]+)\\..*
          - \\*\\*Precaution:\\*\\* .+
          - \\*\\*Test:\\*\\* (?<test>.+)\
          """);
  private static final Pattern TEST_REFERENCE = Pattern.compile("(cause )?`(\\w+)(?:\\.(\\w+))?`");

  private final String page = new DocPage("docs/reference/known-faults.md").text();

  private record Fault(String id, String effect, String test) {}

  private record Group(String feature, List<Fault> faults) {
    String worstEffect() {
      return faults.stream()
          .map(Fault::effect)
          .min(Comparator.comparingInt(EFFECTS::indexOf))
          .orElseThrow(() -> new AssertionError("the group '" + feature + "' has no fault"));
    }
  }

  @Test
  void ids_areUnique() {
    assertThat(ids()).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void everyFault_hasAValidEffect() {
    assertThat(faults()).filteredOn(fault -> !EFFECTS.contains(fault.effect())).isEmpty();
  }

  @Test
  void everyGroup_hasARowWithItsWorstEffect() {
    assertThat(FEATURE_ROW.matcher(page).results().map(row -> row.group(1) + ": " + row.group(2)))
        .containsExactlyElementsOf(
            groups().stream().map(group -> group.feature() + ": " + group.worstEffect()).toList());
  }

  @Test
  void readme_givesEachGroupTheMaturityOfItsWorstEffect() {
    String readme = new DocPage("README.md").text().toLowerCase(Locale.ROOT);
    for (Group group : groups()) {
      String maturity =
          switch (group.worstEffect()) {
            case "destroys data" -> throw new AssertionError("the README denies such a fault");
            case "wrong access" -> "experimental";
            case "hides data" -> "use with care";
            default -> "minor faults";
          };
      assertThat(readme.lines().filter(line -> line.startsWith("| **" + maturity + "** |")))
          .singleElement()
          .asString()
          .contains(group.feature().toLowerCase(Locale.ROOT));
    }
  }

  @Test
  void namedTests_exist() throws IOException {
    List<Path> sources = Repository.javaSources();
    List<String> missing = new ArrayList<>();
    for (Fault fault : faults()) {
      List<MatchResult> references = TEST_REFERENCE.matcher(fault.test()).results().toList();
      if (references.isEmpty()) {
        assertThat(fault.test()).as("the test of %s", fault.id()).isEqualTo("not reproduced");
      }
      for (MatchResult reference : references) {
        boolean isCause = reference.group(1) != null;
        if (!(isCause ? hasExample(reference.group(2)) : isDeclared(reference, sources))) {
          missing.add(fault.id() + ": " + reference.group());
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void idsCitedInTheRepository_areOnThePage() throws IOException, InterruptedException {
    assumeTrue(Files.exists(Repository.root().resolve(".git")), "this is not a git checkout");
    Process git =
        new ProcessBuilder("git", "grep", "--no-color", "--untracked", "-IowE", ID.pattern())
            .directory(Repository.root().toFile())
            .redirectErrorStream(true)
            .start();
    String citations = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertThat(git.waitFor()).as("git grep printed: %s", citations).isZero();

    List<String> ids = ids();
    assertThat(citations.lines())
        .filteredOn(line -> !ids.contains(line.substring(line.lastIndexOf(':') + 1)))
        .as("citations of ids that the page does not list")
        .isEmpty();
  }

  /** Returns the ids of the faults, and the ids that other pages describe. */
  private List<String> ids() {
    String moved = page.substring(page.indexOf(MOVED_IDS_HEADING));
    return Stream.concat(
            faults().stream().map(Fault::id), ID.matcher(moved).results().map(MatchResult::group))
        .toList();
  }

  private List<Fault> faults() {
    return groups().stream().flatMap(group -> group.faults().stream()).toList();
  }

  private List<Group> groups() {
    assertThat(page).contains(MOVED_IDS_HEADING);
    return sections(page.substring(0, page.indexOf(MOVED_IDS_HEADING)), "##")
        .map(
            group ->
                new Group(
                    group.lines().findFirst().orElseThrow(),
                    sections(group, "###").map(KnownFaultsTest::parseFault).toList()))
        .toList();
  }

  /** Returns the sections of one heading level. Each section begins with its title. */
  private static Stream<String> sections(String text, String level) {
    return Pattern.compile("\n" + level + " ").splitAsStream(text).skip(1);
  }

  private static Fault parseFault(String section) {
    String unwrapped = section.replace("\n  ", " ").strip();
    var fields = FAULT.matcher(unwrapped);
    assertThat(fields.matches()).as("this fault has the form %s:%n%s", FAULT, section).isTrue();
    return new Fault(fields.group("id"), fields.group("effect"), fields.group("test"));
  }

  private static boolean hasExample(String cause) throws IOException {
    return Files.readAllLines(Repository.root().resolve(KNOWN_FAILURES)).stream()
        .anyMatch(line -> line.startsWith(cause + " "));
  }

  /** Returns true if the referenced class exists, with the method if the reference names one. */
  private static boolean isDeclared(MatchResult reference, List<Path> sources) throws IOException {
    String method = reference.group(3);
    for (Path source : sources) {
      if (source.endsWith(reference.group(2) + ".java")
          && (method == null || Files.readString(source).contains(" void " + method + "("))) {
        return true;
      }
    }
    return false;
  }
}
