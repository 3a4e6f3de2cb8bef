package dev.pleach.verification.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pleach.dag.CheckReturnValue;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.UndoManager;
import dev.pleach.verification.Repository;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a compiler can report the calls whose first part or result is silently dropped. */
@Tag("long")
class IgnoredResultsTest {
  @Test
  void chainedCombination_causesAWarningWithTheDefaultOptions(@TempDir Path folder)
      throws IOException {
    Path source =
        Files.writeString(
            folder.resolve("A.java"),
            """
            import dev.pleach.docdb.*; import java.util.*; class A { Filter f; Update u;
              Object two = f.and(f);
              Object three = f.or(f);
              Object four = u.combine(u);
              Object five = List.of(Filter.and(f, f), Filter.or(List.of(f)), Update.combine(u, u));
              Object six = List.of(f).stream().reduce(Filter::and);
            }
            """);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    String classPath = System.getProperty("java.class.path");

    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, output, output, "-proc:none", "-cp", classPath, source.toString());

    assertThat(status).isZero();
    assertThat(output.toString(StandardCharsets.UTF_8))
        .contains("A.java:2:", "A.java:3:", "A.java:4:")
        .doesNotContain("A.java:5:", "A.java:6:");
  }

  @Test
  void methodThatReturnsAChangedCopy_isAnnotated() {
    List<JavaMethod> methods =
        new ClassFileImporter()
            .importPackages("dev.pleach.docdb", "dev.pleach.files").stream()
                .filter(type -> !type.getPackageName().contains(".internal"))
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                // These types are mutable, or their results are only ever arguments.
                .filter(type -> !type.getSimpleName().equals("Builder"))
                .filter(type -> !type.isEquivalentTo(Database.class))
                .filter(type -> !type.isEquivalentTo(UndoManager.class))
                .filter(type -> !type.isAssignableTo(Expression.class))
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.getRawReturnType().equals(method.getOwner()))
                .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
                .filter(method -> !method.getModifiers().contains(JavaModifier.STATIC))
                .toList();

    assertThat(methods)
        .hasSizeGreaterThan(40)
        .allMatch(method -> method.isAnnotatedWith(CheckReturnValue.class));
  }

  @Test
  void examples_areCompiledWithTheWarningAboutChains() throws IOException {
    try (Stream<Path> folders = Files.list(Repository.root().resolve("examples"))) {
      assertThat(folders.map(folder -> folder.resolve("pom.xml")).filter(Files::exists))
          .isNotEmpty()
          .allSatisfy(pom -> assertThat(pom).content().contains("<arg>-Xlint:static</arg>"));
    }
  }
}
