package dev.pleach.benchmark.support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Builds the command line that starts a node in a new process. */
public final class NodeLauncher {
  private static final String MAIN = "dev.pleach.node.Main";

  private NodeLauncher() {}

  /** Returns the JVM options in the environment variable {@code PLEACH_OPTS}. */
  public static List<String> jvmOptions() {
    return Stream.of(System.getenv().getOrDefault("PLEACH_OPTS", "").split("\\s+"))
        .filter(option -> !option.isEmpty())
        .toList();
  }

  /**
   * Returns a Java command with the given JVM options if the node is on the class path. Otherwise
   * returns {@code ./pleach}, which reads {@code PLEACH_OPTS}.
   */
  public static List<String> command(List<String> jvm) {
    if (ClassLoader.getSystemResource(MAIN.replace('.', '/') + ".class") == null) {
      return List.of("./pleach");
    }
    List<String> command = new ArrayList<>(List.of(jdkTool("java"), "-XX:TieredStopAtLevel=1"));
    if (jvm.stream().noneMatch(option -> option.matches("-XX:.Use\\w*GC"))) {
      command.add("-XX:+UseSerialGC");
    }
    if (jvm.stream().noneMatch(option -> option.matches("-Xm[nsx].*"))) {
      command.add("-Xms32m");
    }
    command.addAll(jvm);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
    return Collections.unmodifiableList(command);
  }

  /** Returns the path of a program of the running JDK. */
  public static String jdkTool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }
}
