package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.BadInputException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/** Installs the compared libraries into a build folder, using npm and, if available, cargo. */
public final class PeerInstaller {
  /** The version of diamond-types in {@code Cargo.toml}. */
  static final String NATIVE_VERSION = "1.0.0";

  /** The name of the driver program in the folder of a library. */
  public static final String SCRIPT = "peer.mjs";

  private static final String NPM_INSTALL =
      "npm install --no-package-lock --ignore-scripts --legacy-peer-deps --no-fund --no-audit";

  private static final List<String> FILES =
      List.of(
          "package.json",
          SCRIPT,
          "libraries.mjs",
          "orbitdb/package.json",
          "orbitdb/" + SCRIPT,
          "pouchdb/package.json",
          "pouchdb/" + SCRIPT,
          "native/Cargo.toml",
          "native/src/main.rs");

  private PeerInstaller() {}

  /** Returns the folder {@code peers} next to the jar. {@code mvn clean} deletes that folder. */
  public static Path folder() {
    try {
      Path codeLocation =
          Path.of(PeerInstaller.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return codeLocation.resolveSibling("peers");
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Writes the driver programs of the libraries from this build's resources into the folder. */
  public static void writeScripts(Path folder) {
    for (String file : FILES) {
      try (InputStream source = PeerInstaller.class.getResourceAsStream(file)) {
        if (source == null) {
          throw new IllegalStateException("the jar does not contain " + file);
        }
        Path target = folder.resolve(file);
        Files.createDirectories(target.toAbsolutePath().getParent());
        Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /**
   * Installs the packages of the given libraries from the registries that npm and cargo are
   * configured to use.
   */
  static void install(Path folder, List<PeerLibrary> peers) throws IOException {
    List<Path> homes =
        peers.stream()
            .filter(peer -> peer.nodeMin() > 0)
            .map(peer -> peer.home(folder))
            .distinct()
            .toList();
    for (Path home : homes) {
      installPackages(home);
    }
    if (peers.contains(PeerLibrary.DIAMOND_TYPES_NATIVE)
        && !succeeds(folder.resolve("native"), "cargo", "build", "--release")) {
      System.err.println("diamond-types-native is skipped because cargo could not build it");
    }
  }

  /** Installs the dependencies of the {@code package.json} in a folder. */
  public static void installPackages(Path home) throws IOException {
    if (!succeeds(home, NPM_INSTALL.split(" "))) {
      throw new BadInputException("npm could not install the peers into " + home);
    }
  }

  private static boolean succeeds(Path folder, String... command) throws IOException {
    if (!isOnPath(command[0])) {
      System.err.println(command[0] + " is not on the PATH");
      return false;
    }
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.to(new File("/dev/stderr")))
            .start();
    try {
      return process.waitFor() == 0;
    } catch (InterruptedException _) {
      process.destroy();
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns the version of Node, or empty if Node is not installed. */
  static Optional<String> nodeVersion() {
    if (!isOnPath("node")) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(
          new ProcessBuilder("node", "--version").start().inputReader().readLine());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Returns the major version of Node, or 0 if Node is not installed. */
  public static int nodeMajorVersion() {
    return nodeVersion()
        .filter(version -> version.matches("v[0-9]{1,4}\\..*"))
        .map(version -> Integer.parseInt(version.substring(1, version.indexOf('.'))))
        .orElse(0);
  }

  /** Returns true if the program is on the PATH. */
  private static boolean isOnPath(String program) {
    String path = System.getenv("PATH");
    return path != null
        && List.of(path.split(File.pathSeparator)).stream()
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }
}
