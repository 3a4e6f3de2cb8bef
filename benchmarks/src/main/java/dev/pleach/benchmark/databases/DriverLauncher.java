package dev.pleach.benchmark.databases;

import dev.pleach.benchmark.peers.PeerInstaller;
import dev.pleach.benchmark.support.NodeLauncher;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the command lines of the measured processes. */
final class DriverLauncher {
  private static final int NODE_VERSION_MIN = 20;
  private static final List<Class<?>> DRIVER_CLASSES =
      List.of(
          DriverProcess.class,
          Driver.class,
          Person.class,
          PleachDriver.class,
          FloorDriver.class,
          FloorStore.class,
          SqliteDriver.class,
          NitriteDriver.class);

  private final Path classes;
  private final List<Path> classPath = ownClassPath();

  /**
   * Copies the classes of the drivers into a folder. A process cannot use {@code benchmarks.jar},
   * because the manifest would add the jars of all databases to the class path.
   */
  DriverLauncher(Path classes) throws IOException {
    this.classes = classes.toAbsolutePath();
    for (Class<?> host : DRIVER_CLASSES) {
      for (Class<?> type : host.getNestMembers()) {
        String name = type.getName().replace('.', '/') + ".class";
        Files.createDirectories(classes.resolve(name).resolveSibling(""));
        try (InputStream in = Objects.requireNonNull(host.getResourceAsStream("/" + name), name)) {
          Files.copy(in, classes.resolve(name));
        }
      }
    }
  }

  /** Prepares PouchDB, and returns the reason if PouchDB cannot run. */
  static Optional<String> preparePouchDb(boolean installs) throws IOException {
    if (PeerInstaller.nodeMajorVersion() < NODE_VERSION_MIN) {
      return Optional.of("Node " + NODE_VERSION_MIN + " or later is not on the PATH");
    }
    PeerInstaller.writeScripts(PeerInstaller.folder());
    if (installs) {
      PeerInstaller.installPackages(pouchDbHome());
    }
    return Files.isDirectory(pouchDbHome().resolve("node_modules/express-pouchdb"))
        ? Optional.empty()
        : Optional.of("its packages are not installed; add --install");
  }

  /** Returns a command without options for the JVM or for Node. */
  List<String> command(ComparedDatabase database) {
    if (database.isPouchDb()) {
      return List.of("node", pouchDbHome().resolve(PeerInstaller.SCRIPT).toString(), database.id());
    }
    String entries =
        Stream.concat(classPath.stream().filter(database::uses), Stream.of(classes))
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    return List.of(
        NodeLauncher.jdkTool("java"), "-cp", entries, DriverProcess.class.getName(), database.id());
  }

  private static Path pouchDbHome() {
    return PeerInstaller.folder().resolve("pouchdb");
  }

  /** Returns the class path of this JVM. {@code java -jar} takes the entries from the manifest. */
  private static List<Path> ownClassPath() throws IOException {
    List<Path> entries = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      entries.add(Path.of(entry).toAbsolutePath().normalize());
    }
    if (entries.size() > 1) {
      return Collections.unmodifiableList(entries);
    }
    Path jar = entries.get(0);
    try (JarFile file = new JarFile(jar.toFile())) {
      String libraries =
          file.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
      return Stream.of(libraries.split(" ")).map(jar::resolveSibling).toList();
    }
  }
}
