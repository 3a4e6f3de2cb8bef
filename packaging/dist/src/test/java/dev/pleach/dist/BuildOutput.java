package dev.pleach.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Finds the files that the packer has built, and runs the programs that tests need to unpack them.
 */
final class BuildOutput {
  static final Path TARGET = Path.of(System.getProperty("pleach.root"), "packaging/dist/target");
  static final SourceTree SOURCES = new SourceTree(Path.of(System.getProperty("pleach.root")), "");

  private BuildOutput() {}

  static List<Path> findAll(String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(TARGET, glob)) {
      files.forEach(found::add);
    }
    return found;
  }

  /** Returns the only file that matches; the test fails if the build did not make the file. */
  static Path findOne(String glob) throws IOException {
    List<Path> found = findAll(glob);
    assertThat(found).as("the files %s in %s", glob, TARGET).hasSize(1);
    return found.get(0);
  }

  /** Skips the test unless the build can make files for this system from one of its JDKs. */
  static void skipUnlessPlatformIsBuilt() throws IOException {
    boolean isNamed = !findAll("pleach-*-" + currentPlatform().label() + ".{tar.gz,zip}").isEmpty();
    try {
      Jdk.at(Jdk.CURRENT_HOME);
    } catch (IllegalArgumentException e) {
      skipUnless(isNamed, String.valueOf(e.getMessage()));
    }
  }

  static Platform currentPlatform() {
    skipUnless(Platform.current().isPresent(), "no distribution is built for this platform");
    return Platform.current().orElseThrow();
  }

  /** Returns the file name of the native WebRTC jar that a node on the platform needs. */
  static String webRtcJarName(Platform platform) throws IOException {
    String own = Jars.nativeWebRtc(SOURCES).getFileName().toString();
    return own.replace(currentPlatform().label(), platform.label());
  }

  /** Skips the test on a Linux machine without the system libraries that WebRTC needs. */
  static void skipUnlessWebRtcLinks(Path scratch) throws IOException {
    if (currentPlatform().isLinux()) {
      Path library = scratch.resolve("libwebrtc.so");
      Jars.extract(
          Jars.nativeWebRtc(SOURCES),
          "libwebrtc-java-" + currentPlatform().label() + ".so",
          library);
      skipUnless(
          !Programs.output(List.of("ldd", library.toString())).contains("not found"),
          "the system libraries of WebRTC are missing");
    }
  }

  static Optional<Path> program(String name) {
    return Stream.of((System.getenv("PATH") + ":/usr/sbin:/sbin").split(":", -1))
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Skips the test unless the condition is true, and prints one line with the reason. */
  static void skipUnless(boolean isPossible, String reason) {
    if (!isPossible) {
      System.out.println("skipped: " + reason);
      throw new TestAbortedException(reason);
    }
  }

  /** Runs a program that must succeed, and returns its output. */
  static String run(Object... command) throws IOException {
    return run(new ProcessBuilder(Stream.of(command).map(String::valueOf).toList()));
  }

  static String run(ProcessBuilder command) throws IOException {
    Process process = command.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.onExit().join().exitValue())
        .as("%s: %s", command.command(), printed)
        .isZero();
    return printed;
  }
}
