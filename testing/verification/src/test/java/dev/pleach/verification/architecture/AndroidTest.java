package dev.pleach.verification.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the Android modules call no {@code Stream} or {@code ByteBuffer} method that Android
 * lacks. The build's signature check can only exclude entire classes, and has to exclude these two.
 * The test also rejects calls that exist on Android, but behave differently there.
 */
@Tag("long")
class AndroidTest {
  /** The methods of these classes that Java 25 has and Android 13 lacks, even with desugaring. */
  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "java.util.stream.Stream.(gather|mapMulti|takeWhile|dropWhile).*"
              + "|java.nio.ByteBuffer.(slice\\(int|(get|put)\\(int, (\\[B|java)|mismatch|align).*");

  /**
   * Android's wildcard address is always the IPv6 address, which an IPv4 channel refuses. Android
   * also forbids hard links, and the queries of a file store.
   */
  private static final Pattern DIFFERENT =
      Pattern.compile(
          "java.net.InetSocketAddress.<init>\\(int\\)|java.nio.file.Files.(createLink|getFileStore).*");

  /** These classes catch the failure of the call. */
  private static final Set<String> HAVE_FALLBACK = Set.of("dev.pleach.adapter.file.Drives");

  @Test
  void androidModules_callNoUnsupportedMethod() throws IOException {
    List<String> calls = new ArrayList<>();
    for (Path classes : androidClassFolders()) {
      calls.addAll(unsupportedCalls(classes));
    }
    assertThat(calls).isEmpty();
  }

  /**
   * The compiler infers a sequenced type for {@code condition ? deque : list}. Only the stack map
   * then names that type, and the signature check does not read stack maps.
   */
  @Test
  void androidModules_nameNoSequencedCollection() throws IOException {
    List<Path> classFiles = new ArrayList<>();
    for (Path classes : androidClassFolders()) {
      try (Stream<Path> files = Files.walk(classes)) {
        files.filter(file -> file.toString().endsWith(".class")).forEach(classFiles::add);
      }
    }
    assertThat(classFiles).isNotEmpty().filteredOn(AndroidTest::namesSequencedType).isEmpty();
  }

  @Test
  void inferredSequencedCollection_isDetected() throws URISyntaxException {
    URL classFile = AndroidTest.class.getResource("AndroidTest$InferredType.class");
    assertThat(namesSequencedType(Path.of(classFile.toURI()))).isTrue();
  }

  private static boolean namesSequencedType(Path classFile) {
    return contentOf(classFile.toFile(), ISO_8859_1).contains("java/util/Sequenced");
  }

  private static List<Path> androidClassFolders() throws IOException {
    List<Path> folders = new ArrayList<>();
    for (Path module : Repository.modules()) {
      if (Files.readString(module.resolve("pom.xml")).contains("<pleach.android.skip>false")) {
        folders.add(module.resolve("target/classes"));
      }
    }
    return folders;
  }

  @Test
  void unsupportedCall_isDetected() {
    assertThat(unsupportedCalls(new ClassFileImporter().importClasses(UnsupportedCalls.class)))
        .hasSize(5);
  }

  private static List<String> unsupportedCalls(Path classes) {
    return unsupportedCalls(new ClassFileImporter().importPath(classes));
  }

  private static List<String> unsupportedCalls(JavaClasses classes) {
    return classes.stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(AndroidTest::isUnsupported)
        .map(JavaCodeUnitAccess::getDescription)
        .toList();
  }

  private static boolean isUnsupported(JavaCodeUnitAccess<?> call) {
    String method = call.getTarget().getFullName();
    return UNSUPPORTED.matcher(method).matches()
        || (DIFFERENT.matcher(method).matches()
            && !HAVE_FALLBACK.contains(call.getOriginOwner().getName()));
  }

  static final class InferredType {
    void add(boolean isQueued, ArrayDeque<String> deque, List<String> list) {
      Collection<String> target = isQueued ? deque : list;
      target.add("value");
    }
  }

  static final class UnsupportedCalls {
    Object wildcard() {
      return new InetSocketAddress(0);
    }

    Object calls(ByteBuffer buffer, byte[] bytes) {
      return Stream.of(buffer.slice(0, 1).get(0, bytes).put(0, bytes).put(0, bytes[0]).flip())
          .mapMulti((one, all) -> all.accept(one))
          .toList();
    }
  }
}
