package dev.pleach.dist;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The classes that a node loads when it starts, for {@code pleach --keep-classes}. Only the list is
 * packed: what the JVM makes of it is large, and holds only for the folder in which it was made.
 */
final class ClassList {
  private ClassList() {}

  /** Returns its file; the first call runs a node for a moment. */
  static Path of(Sources sources) throws IOException {
    Path list = sources.work().resolve("classes.txt");
    if (Files.exists(list)) {
      return list;
    }
    List<String> command = new ArrayList<>();
    command.add(Jdk.OWN.resolve("bin/java").toString());
    // As jvm.sh has it: the list names no class of a signed jar otherwise.
    try (DirectoryStream<Path> signed =
        Files.newDirectoryStream(sources.nodeTarget().resolve("lib"), "bcprov-*.jar")) {
      signed.forEach(jar -> command.add("-Xbootclasspath/a:" + jar));
    }
    command.addAll(
        List.of("-Xlog:disable", "-XX:TieredStopAtLevel=1", "-XX:DumpLoadedClassList=" + list));
    command.addAll(List.of("-jar", sources.nodeTarget().resolve("pleach-node.jar").toString()));
    command.addAll(List.of("start", "--data", sources.work().resolve("data").toString()));
    command.addAll(List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--http", "127.0.0.1:0"));
    Path log = sources.work().resolve("node.log");
    Process node = new ProcessBuilder(command).redirectError(log.toFile()).start();
    try {
      if (node.inputReader().readLine() == null) {
        throw new IOException("the node did not start: " + Files.readString(log));
      }
    } finally {
      node.destroy();
      node.onExit().join();
    }
    return list;
  }
}
