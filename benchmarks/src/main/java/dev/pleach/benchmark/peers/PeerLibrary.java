package dev.pleach.benchmark.peers;

import dev.pleach.docdb.Document;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A library that the {@code peers} command measures, including Pleach and two references. */
enum PeerLibrary {
  PLEACH(
      "",
      "hash-linked blocks; signed and forced to disk when they are stored",
      Set.of(Task.values())),
  YJS("yjs", "no hashes or signatures; discards deleted content", mergeTasks()),
  LORO("loro-crdt", "no hashes or signatures", mergeTasks()),
  AUTOMERGE("@automerge/automerge", "hash-linked, no signatures", mergeTasks()),
  JSON_JOY("json-joy", "no hashes or signatures; discards deleted content", mergeTasks()),
  DIAMOND_TYPES("diamond-types-node", "text only, no hashes or signatures", textTasks()),
  DIAMOND_TYPES_NATIVE("", "diamond-types without JavaScript", Set.of(Task.EDIT, Task.OPEN)),
  ORBITDB(
      "@orbitdb/core",
      "hash-linked and signed; stores entries in LevelDB, without forcing them to disk",
      Set.of(Task.FILL, Task.FOLLOW)),
  HASHING("", "only SHA-256 of each encoded block; not included in pleach", Set.of(Task.MERGE)),
  PLEACH_FROM_BYTES(
      "", "inflates the history, rebuilds and hashes each block, and merges", Set.of(Task.MERGE));

  private static final String NATIVE_EXECUTABLE = "native/target/release/peer";

  private final String npmPackage;
  private final String remarks;
  private final Set<Task> tasks;

  PeerLibrary(String npmPackage, String remarks, Set<Task> tasks) {
    this.npmPackage = npmPackage;
    this.remarks = remarks;
    this.tasks = tasks;
  }

  private static Set<Task> mergeTasks() {
    return Set.of(Task.EDIT, Task.UPDATE, Task.STREAM, Task.MERGE, Task.FIELDS, Task.OPEN);
  }

  private static Set<Task> textTasks() {
    return Set.of(Task.EDIT, Task.UPDATE, Task.STREAM, Task.MERGE, Task.OPEN);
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

  /** Returns true for a measurement of Pleach's blocks that is not compared as a library. */
  boolean isReference() {
    return this == HASHING || this == PLEACH_FROM_BYTES;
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
    if (this == PLEACH || isReference()) {
      return Optional.of("this build");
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
   * Returns the command that runs a task on a history. {@link PleachPeer} describes the protocol of
   * the process.
   */
  List<String> command(Path folder, Task task, Path history) {
    List<String> command = new ArrayList<>();
    if (this == PLEACH || isReference()) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      command.addAll(List.of(java, "-cp", classPath(), PleachPeer.class.getName(), name()));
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
