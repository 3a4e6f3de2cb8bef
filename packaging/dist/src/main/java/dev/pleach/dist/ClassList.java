package dev.pleach.dist;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the classes that a node loads at startup and for its first device, for {@code pleach
 * --keep-classes}. Only this list is packaged. The class data archive that the JVM creates from the
 * list is large, and is valid only in the folder in which it was created.
 */
final class ClassList {
  private static final String SECRET = "the-secret-of-the-training-run";

  private ClassList() {}

  /** Returns the file with the list. The first call briefly runs a node. */
  static Path of(SourceTree sources) throws IOException {
    Path list = sources.work().resolve("classes.txt");
    if (Files.exists(list)) {
      return list;
    }
    List<String> command = new ArrayList<>();
    command.add(Jdk.CURRENT_HOME.resolve("bin/java").toString());
    // The same option as in jvm.sh. Without it, the list would contain no class of a signed jar.
    try (DirectoryStream<Path> signed =
        Files.newDirectoryStream(sources.nodeTarget().resolve("lib"), "bcprov-*.jar")) {
      signed.forEach(jar -> command.add("-Xbootclasspath/a:" + jar));
    }
    command.addAll(
        List.of("-Xlog:disable", "-XX:TieredStopAtLevel=1", "-XX:DumpLoadedClassList=" + list));
    command.addAll(List.of("-jar", sources.nodeTarget().resolve("pleach-node.jar").toString()));
    command.addAll(List.of("start", "--data", sources.work().resolve("data").toString()));
    command.addAll(List.of("--host-for", SECRET));
    command.addAll(List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--http", "127.0.0.1:0"));
    Path log = sources.work().resolve("node.log");
    Process node = new ProcessBuilder(command).redirectError(log.toFile()).start();
    try {
      String startupLine = node.inputReader().readLine();
      if (startupLine == null) {
        throw new IOException("the node did not start: " + Files.readString(log));
      }
      runDevice(sources, startupLine);
    } finally {
      node.destroy();
      node.onExit().join();
    }
    return list;
  }

  private static void runDevice(SourceTree sources, String startupLine) throws IOException {
    Path log = sources.work().resolve("device.log");
    Process device =
        new ProcessBuilder(
                Jdk.CURRENT_HOME.resolve("bin/java").toString(),
                "-cp",
                sources.nodeTarget().resolve("pleach-node.jar").toString(),
                "dev.pleach.node.internal.process.TrainingDevice",
                sources.work().resolve("device").toString(),
                startupLine,
                SECRET)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (device.onExit().join().exitValue() != 0) {
      throw new IOException("the device did not sync with the node: " + Files.readString(log));
    }
  }
}
