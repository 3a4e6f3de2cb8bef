package dev.pleach.benchmark.peers;

import dev.pleach.docdb.Document;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A library that the {@code peers} command measures, including Pleach. */
enum PeerLibrary {
  PLEACH(
      "",
      "hash-linked, signed and verified; nodes force their writes to disk",
      Set.of(Task.values())),
  AUTOMERGE_JAVA(
      "",
      "native code; hash-linked, no signatures",
      coreTasksExcept(Task.MOVE, Task.VERIFY, Task.MEMORY)),
  AUTOMERGE("@automerge/automerge", "hash-linked, no signatures", documentTasksExcept()),
  LORO("loro-crdt", "no hashes or signatures; decodes a saved history lazily", coreTasksExcept()),
  YJS(
      "yjs",
      "no hashes or signatures; discards deleted content",
      coreTasksExcept(Task.MOVE, Task.VERIFY)),
  JSON_JOY(
      "json-joy",
      "no hashes or signatures; discards deleted content; sends one patch per commit",
      documentTasksExcept(Task.MARKS)),
  DIAMOND_TYPES(
      "diamond-types-node",
      "text only, no hashes or signatures",
      documentTasksExcept(Task.FIELDS, Task.LIST, Task.MARKS)),
  DIAMOND_TYPES_NATIVE("", "diamond-types without JavaScript", Set.of(Task.EDIT, Task.OPEN)),
  ORBITDB(
      "@orbitdb/core",
      "hash-linked and signed; stores entries in LevelDB, without forcing them to disk",
      Set.of(Task.FILL, Task.FOLLOW));

  private static final String NATIVE_EXECUTABLE = "native/target/release/peer";

  private final String npmPackage;
  private final String remarks;
  private final Set<Task> tasks;

  PeerLibrary(String npmPackage, String remarks, Set<Task> tasks) {
    this.npmPackage = npmPackage;
    this.remarks = remarks;
    this.tasks = tasks;
  }

  private static Set<Task> documentTasksExcept(Task... unsupported) {
    Set<Task> tasks = coreTasksExcept(unsupported);
    tasks.removeAll(EnumSet.range(Task.BATCH, Task.MEMORY));
    return tasks;
  }

  /** Returns the tasks of a library whose adapter also implements the core rows. */
  private static Set<Task> coreTasksExcept(Task... unsupported) {
    Set<Task> tasks = EnumSet.complementOf(EnumSet.of(Task.FILL, Task.FOLLOW, Task.HASH));
    tasks.removeAll(List.of(unsupported));
    return tasks;
  }

  /** Returns the name that is used on the command line. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns a description of how the library's work differs from the work of the other libraries.
   */
  String remarks() {
    return remarks;
  }

  boolean supports(Task task) {
    return tasks.contains(task);
  }

  /** Returns the oldest supported major version of Node, or 0 if the library does not need Node. */
  int nodeMin() {
    return npmPackage.isEmpty() ? 0 : this == ORBITDB ? 22 : 20;
  }

  /**
   * Returns the folder that contains the library's packages and script, given the common
   * installation folder.
   */
  Path home(Path folder) {
    return this == ORBITDB ? folder.resolve(id()) : folder;
  }

  /**
   * Returns the version that is installed in the folder, or empty if the library is not installed.
   */
  Optional<String> version(Path folder) {
    if (this == PLEACH) {
      return Optional.of("this build");
    }
    if (this == AUTOMERGE_JAVA) {
      return Optional.of(AutomergeDocument.VERSION);
    }
    if (this == DIAMOND_TYPES_NATIVE) {
      return Files.exists(folder.resolve(NATIVE_EXECUTABLE))
          ? Optional.of(PeerInstaller.NATIVE_VERSION)
          : Optional.empty();
    }
    Path description =
        home(folder).resolve("node_modules").resolve(npmPackage).resolve("package.json");
    try {
      return Files.exists(description)
          ? Document.parse(Files.readString(description)).text("version")
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the command that runs a task on a history. {@link JavaPeer} describes the protocol of
   * the process.
   */
  List<String> command(Path folder, Task task, Path history) {
    List<String> command = new ArrayList<>();
    if (this == PLEACH || this == AUTOMERGE_JAVA) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      command.add(java);
      if (task == Task.MEMORY) {
        // With these options, the used heap after a collection contains only live objects.
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-XX:-UseTLAB"));
      }
      command.addAll(List.of("-cp", classPath(), JavaPeer.class.getName(), name()));
    } else if (this == DIAMOND_TYPES_NATIVE) {
      command.add(folder.resolve(NATIVE_EXECUTABLE).toString());
    } else {
      command.addAll(List.of("node", "--expose-gc", PeerInstaller.SCRIPT, id()));
    }
    command.add(task.name().toLowerCase(Locale.ROOT));
    command.add(history.toAbsolutePath().toString());
    return command;
  }

  private static String classPath() {
    return String.join(
        File.pathSeparator,
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .toList());
  }
}
