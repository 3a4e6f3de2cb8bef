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

/** What is measured. */
enum Peer {
  PLEACH(
      "",
      "hash-linked blocks; signed and forced to disk where they are stored",
      Set.of(Task.values())),
  YJS("yjs", "no hashes or signatures; forgets what was deleted", mergeTasks()),
  LORO("loro-crdt", "no hashes or signatures", mergeTasks()),
  AUTOMERGE("@automerge/automerge", "hash-linked, no signatures", mergeTasks()),
  JSON_JOY("json-joy", "no hashes or signatures; forgets deletions", mergeTasks()),
  DIAMOND_TYPES("diamond-types-node", "text alone, no hashes or signatures", textTasks()),
  DIAMOND_TYPES_NATIVE("", "the same without JavaScript", Set.of(Task.EDIT, Task.OPEN)),
  ORBITDB(
      "@orbitdb/core",
      "hash-linked and signed; keeps entries in LevelDB, without forcing them to disk",
      Set.of(Task.FILL, Task.FOLLOW));

  private static final String NATIVE = "native/target/release/peer";

  private final String npmPackage;
  private final String does;
  private final Set<Task> tasks;

  Peer(String npmPackage, String does, Set<Task> tasks) {
    this.npmPackage = npmPackage;
    this.does = does;
    this.tasks = tasks;
  }

  private static Set<Task> mergeTasks() {
    return Set.of(Task.EDIT, Task.UPDATE, Task.STREAM, Task.MERGE, Task.FIELDS, Task.OPEN);
  }

  private static Set<Task> textTasks() {
    return Set.of(Task.EDIT, Task.UPDATE, Task.STREAM, Task.MERGE, Task.OPEN);
  }

  /** As it is written in arguments. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** What it does for the time that it takes, where that differs. */
  String does() {
    return does;
  }

  boolean can(Task task) {
    return tasks.contains(task);
  }

  /** The oldest release of Node that it runs in; 0 if it needs none. */
  int nodeMin() {
    return npmPackage.isEmpty() ? 0 : this == ORBITDB ? 22 : 20;
  }

  /** Returns where its packages and its script lie, in the folder of all. */
  Path home(Path folder) {
    return this == ORBITDB ? folder.resolve(id()) : folder;
  }

  /** Returns the version that is installed in the folder; empty if there is none. */
  Optional<String> version(Path folder) {
    if (this == PLEACH) {
      return Optional.of("this build");
    }
    if (this == DIAMOND_TYPES_NATIVE) {
      return Files.exists(folder.resolve(NATIVE)) ? Optional.of(Install.NATIVE) : Optional.empty();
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

  /** The command that does a task with a history, as {@link PleachPeer} says. */
  List<String> command(Path folder, Task task, Path history) {
    List<String> command = new ArrayList<>();
    if (this == PLEACH) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      command.addAll(List.of(java, "-cp", classPath(), PleachPeer.class.getName()));
    } else if (this == DIAMOND_TYPES_NATIVE) {
      command.add(folder.resolve(NATIVE).toString());
    } else {
      command.addAll(List.of("node", "--expose-gc", Install.SCRIPT, id()));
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
