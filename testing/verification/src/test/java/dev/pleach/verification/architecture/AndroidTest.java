package dev.pleach.verification.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the Android modules call no {@code Stream} or {@code ByteBuffer} method that Android
 * lacks. The build's signature check can only exclude entire classes, and has to exclude these two.
 */
@Tag("long")
class AndroidTest {
  /** The methods of these classes that Java 17 has and Android 13 lacks, even with desugaring. */
  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "java.util.stream.Stream.(mapMulti|takeWhile|dropWhile).*"
              + "|java.nio.ByteBuffer.(slice\\(int|(get|put)\\(int, (\\[B|java)|mismatch|align).*");

  @Test
  void androidModules_callNoUnsupportedStreamOrBufferMethod() throws IOException {
    List<String> calls = new ArrayList<>();
    for (Path module : Repository.modules()) {
      if (Files.readString(module.resolve("pom.xml")).contains("<pleach.android.skip>false")) {
        calls.addAll(unsupportedCalls(module.resolve("target/classes")));
      }
    }
    assertThat(calls).isEmpty();
  }

  @Test
  void unsupportedCall_isDetected() {
    assertThat(unsupportedCalls(new ClassFileImporter().importClasses(UnsupportedCalls.class)))
        .hasSize(4);
  }

  private static List<String> unsupportedCalls(Path classes) {
    return unsupportedCalls(new ClassFileImporter().importPath(classes));
  }

  private static List<String> unsupportedCalls(JavaClasses classes) {
    return classes.stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(call -> UNSUPPORTED.matcher(call.getTarget().getFullName()).matches())
        .map(JavaCodeUnitAccess::getDescription)
        .toList();
  }

  static final class UnsupportedCalls {
    Object calls(ByteBuffer buffer, byte[] bytes) {
      return Stream.of(buffer.slice(0, 1).get(0, bytes).put(0, bytes).put(0, bytes[0]).flip())
          .mapMulti((one, all) -> all.accept(one))
          .toList();
    }
  }
}
