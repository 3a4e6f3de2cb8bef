package dev.pleach.verification.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.pleach.dag.InternalApi;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Java lets a program call a static method of a class through an instance, and ignores the
 * instance. A chain such as {@code a.and(b)} would then mean {@code b}. The static methods of an
 * interface cannot be called in that way, so a type whose factories invite a chain is an interface.
 */
@Tag("long")
class ChainedFactoriesTest {
  /** Matches the conventional names of a factory, which nobody takes for a step of a chain. */
  private static final Pattern CONSTRUCTION =
      Pattern.compile(
          "(of|from|parse|read|load|open|create|start|defaults|builder|empty|values?Of)([A-Z].*)?");

  @TempDir Path folder;

  @Test
  void classWithOtherFactories_isKnownToBeHarmless() {
    List<String> types =
        new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/internal/"))
                .importPackages("dev.pleach")
                .stream()
                .filter(type -> isApi(type) && !type.isInterface())
                .filter(type -> type.getMethods().stream().anyMatch(method -> isChainable(method)))
                .map(JavaClass::getSimpleName)
                .toList();

    // A factory of these types takes all inputs of the value, so a chain has nothing to combine.
    assertThat(types)
        .as("classes whose static factories can be chained; make a new one a sealed interface")
        .containsExactlyInAnyOrder(
            "AssertingStore",
            "AssertingTransport",
            "Block",
            "DatabaseId",
            "Digest",
            "DocumentEditor",
            "DocumentState",
            "FaultyStore",
            "FileKeyStore",
            "HostilePeer",
            "IceServer",
            "InMemNetwork",
            "IndexRow",
            "NetworkConditions",
            "Op",
            "OpRef",
            "Pattern",
            "ScopeMembership",
            "SerialScheduler",
            "SignalOptions",
            "SignedBlock",
            "SimulatedKeys",
            "SimulationOptions",
            "StateRecord");
  }

  private static boolean isApi(JavaClass type) {
    return type.getModifiers().contains(JavaModifier.PUBLIC)
        && !type.getPackageName().contains(".internal")
        && !type.isAnnotatedWith(InternalApi.class)
        && type.getEnclosingClass().map(ChainedFactoriesTest::isApi).orElse(true);
  }

  private static boolean isChainable(JavaMethod method) {
    return method.getModifiers().containsAll(List.of(JavaModifier.PUBLIC, JavaModifier.STATIC))
        && !method.isAnnotatedWith(InternalApi.class)
        && method.getRawReturnType().isAssignableTo(method.getOwner().getName())
        && !CONSTRUCTION.matcher(method.getName()).matches();
  }

  @Test
  void chain_doesNotCompile() throws IOException {
    List<String> chains =
        List.of(
            "Filter.eq(\"a\", 1).and(Filter.all())",
            "Update.set(\"a\", 1).set(\"b\", 2)",
            "Stage.match(Filter.all()).limit(5)",
            "Sort.ascending(\"a\").descending(\"b\")",
            "Index.ascending(\"a\").descending(\"b\")",
            "Accumulator.count(\"n\").sum(\"a\", \"b\")",
            "WriteModel.deleteOne(Filter.all()).insertOne(Document.EMPTY)",
            "Expression.field(\"a\").field(\"b\")",
            "Expression.list(\"a\").number(\"b\")",
            "BulkWriteOptions.atomic().unordered()",
            "UpdateOptions.defaults().withArrayFilters(Filter.all()).upsert()",
            "dev.pleach.crdt.TreePlace.after(\"a\").into(\"b\")");

    assertThat(compile(chains))
        .contains(
            IntStream.range(0, chains.size())
                .mapToObj(i -> "A.java:" + (i + 2) + ": error")
                .toArray(String[]::new));
  }

  @Test
  void staticImportsAndMethodReferences_compileWithoutAWarning() throws IOException {
    assertThat(
            compile(
                List.of(
                    "and(eq(\"a\", 1), or(all()))",
                    "java.util.stream.Stream.of(all()).reduce(Filter::and)",
                    "java.util.stream.Stream.of(Update.unset(\"a\")).reduce(Update::combine)",
                    "java.util.Arrays.asList(Expression.number(\"a\"), Expression.now())",
                    "Sort.BY_ID.thenDescending(\"b\")")))
        .isEmpty();
  }

  /** Returns the compiler's messages for a class that has one expression per line, from line 2. */
  private String compile(List<String> expressions) throws IOException {
    StringBuilder text =
        new StringBuilder(
            "import dev.pleach.docdb.*; import static dev.pleach.docdb.Filter.*; class A {\n");
    expressions.forEach(one -> text.append("{ Object value = ").append(one).append("; }\n"));
    Path source = Files.writeString(folder.resolve("A.java"), text + "}");
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    String classPath = System.getProperty("java.class.path");
    ToolProvider.getSystemJavaCompiler()
        .run(null, output, output, "-proc:none", "-cp", classPath, source.toString());
    return output.toString(StandardCharsets.UTF_8);
  }
}
