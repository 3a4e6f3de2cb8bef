package dev.pleach.verification.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pleach.dag.CheckReturnValue;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.UndoManager;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a compiler can report a call whose result is silently dropped. */
@Tag("long")
class IgnoredResultsTest {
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
}
