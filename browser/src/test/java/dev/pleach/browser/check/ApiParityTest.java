package dev.pleach.browser.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Aggregation;
import dev.pleach.docdb.Attachments;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.Transaction;
import dev.pleach.docdb.UndoManager;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that each public Java method has a method of the same name in {@code index.d.ts}, or a line
 * in {@code parity.txt} with its counterpart or with the reason why the npm package lacks the
 * method.
 */
class ApiParityTest {
  private static final Path DECLARATIONS = Path.of("src/main/npm/index.d.ts");
  private static final List<Class<?>> TYPES =
      List.of(
          Pleach.class,
          Database.class,
          Collection.class,
          Find.class,
          Aggregation.class,
          Transaction.class,
          UndoManager.class,
          Subscriptions.class,
          Members.class,
          Attachments.class);

  @Test
  void javaMethods_haveACounterpartOrAReason() throws IOException {
    Set<String> declared = declaredMembers(Files.readString(DECLARATIONS));
    List<String> listed = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("src/test/resources/parity.txt"))) {
      if (!line.startsWith("#")) {
        String[] columns = line.split(" \\| ");
        listed.addAll(List.of(columns[0].split(" ")));
        if (!columns[1].startsWith("none: ")) {
          assertThat(declared).contains(columns[1]);
        }
      }
    }
    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            TYPES.stream()
                .flatMap(ApiParityTest::methods)
                .filter(name -> !declared.contains(name))
                .distinct()
                .toList());
  }

  private static Stream<String> methods(Class<?> type) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .map(method -> type.getSimpleName() + "." + method.getName().replaceFirst("Async$", ""));
  }

  private static Set<String> declaredMembers(String declarations) {
    Pattern declaration =
        Pattern.compile("export (interface|function) (\\w+)|  (?:readonly )?(\\w+)");
    Set<String> members = new HashSet<>();
    String type = "";
    for (String line : declarations.lines().toList()) {
      Matcher found = declaration.matcher(line);
      if (found.lookingAt()) {
        type = found.group(2) == null ? type : found.group(2);
        members.add(found.group(2) == null ? type + "." + found.group(3) : type);
      }
    }
    return members;
  }
}
